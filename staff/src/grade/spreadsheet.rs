//! Reads a table as spreadsheets save it, and writes one that they can open. Every cell is text, so
//! an id keeps its leading zeros.

use crate::grade::names::letters;
use crate::grade::uploads::name_encoding::decode_chinese_name;
use encoding_rs::{Encoding, UTF_16BE, UTF_16LE, WINDOWS_1252};
use handout::files::about;
use std::fs;
use std::path::Path;

/// Without this at its start, Excel does not read a table as UTF-8.
pub const BYTE_ORDER_MARK: &str = "\u{feff}";

const SEPARATORS: [u8; 3] = [b'\t', b';', b','];

/// The first bytes of `.xlsx` and `.ods`, and of `.xls`.
const WORKBOOKS: [&[u8]; 2] = [b"PK\x03\x04", b"\xd0\xcf\x11\xe0"];

#[derive(Debug, Clone, PartialEq)]
pub struct Table {
    pub headings: Vec<String>,
    /// Each row has a cell for each heading.
    pub rows: Vec<Vec<String>>,
    pub separator: u8,
}

impl Table {
    pub fn read(file: &Path) -> Result<Table, String> {
        Table::parse(&fs::read(file).map_err(about(file))?).map_err(about(file))
    }

    pub fn parse(bytes: &[u8]) -> Result<Table, String> {
        if WORKBOOKS.iter().any(|start| bytes.starts_with(start)) {
            return Err(String::from("this is a workbook: save it as CSV"));
        }
        let text = decode(bytes);
        let separator = separator_of(&text);
        let mut reader = csv::ReaderBuilder::new();
        reader.has_headers(false).flexible(true).delimiter(separator);
        let rows: Result<Vec<Vec<String>>, _> =
            reader.from_reader(text.as_bytes()).deserialize().collect();
        let rows = rows.map_err(|error| error.to_string())?.into_iter();
        // Excel understands a first line such as `sep=;`.
        let mut rows = rows.skip_while(|row| is_blank(row) || row[0].starts_with("sep="));
        let headings = rows.next().unwrap_or_default();
        let rows = rows.map(|row| fitted(row, headings.len())).collect::<Result<_, _>>()?;
        Ok(Table { headings, rows, separator })
    }

    /// Returns the column with the first of these headings that the table has.
    pub fn column(&self, headings: &[&str]) -> Option<usize> {
        let position = |wanted| self.headings.iter().position(|it| letters(it) == letters(wanted));
        headings.iter().copied().find_map(position)
    }

    /// Returns the table with each cell that looks like a formula marked as text.
    pub fn without_formulas(mut self) -> Table {
        for cell in self.headings.iter_mut().chain(self.rows.iter_mut().flatten()) {
            *cell = without_formula(cell);
        }
        self
    }

    pub fn to_csv(&self) -> Result<String, String> {
        let mut writer = csv::WriterBuilder::new().delimiter(self.separator).from_writer(vec![]);
        for row in [&self.headings].into_iter().chain(&self.rows) {
            writer.write_record(row).map_err(|error| error.to_string())?;
        }
        let bytes = writer.into_inner().map_err(|error| error.to_string())?;
        String::from_utf8(bytes).map_err(|error| error.to_string())
    }
}

/// Decodes UTF-8, UTF-16, GBK or the western encoding of Windows.
fn decode(bytes: &[u8]) -> String {
    let encoding = match (Encoding::for_bom(bytes), bytes.iter().position(|byte| *byte == 0)) {
        (Some((encoding, _)), _) => encoding,
        (None, Some(zero)) if zero % 2 == 0 => UTF_16BE,
        (None, Some(_)) => UTF_16LE,
        (None, None) => {
            let text = String::from_utf8(bytes.to_vec()).ok();
            // `Hélène` in Windows-1252 is valid GBK too, but has no such run of bytes.
            let has_two_wide = bytes.split(u8::is_ascii).any(|run| run.len() >= 4);
            match text.or_else(|| decode_chinese_name(bytes).filter(|_| has_two_wide)) {
                Some(text) => return text,
                None => WINDOWS_1252,
            }
        }
    };
    encoding.decode(bytes).0.trim_start_matches(BYTE_ORDER_MARK).to_owned()
}

/// Returns the sign that the first line has most often outside quotes.
fn separator_of(text: &str) -> u8 {
    let line = text.split(['\r', '\n']).find(|line| !line.trim().is_empty()).unwrap_or_default();
    let unquoted: String = line.split('"').step_by(2).collect();
    let count = |sign: &u8| unquoted.bytes().filter(|byte| byte == sign).count();
    SEPARATORS.into_iter().max_by_key(count).expect("there are separators")
}

fn fitted(mut row: Vec<String>, width: usize) -> Result<Vec<String>, String> {
    if !is_blank(row.get(width..).unwrap_or_default()) {
        let advice = "put a cell that contains the separator in quotes";
        return Err(format!("the row {row:?} has more cells than the {width} headings: {advice}"));
    }
    row.resize(width, String::new());
    Ok(row)
}

pub fn is_blank(row: &[String]) -> bool {
    row.iter().all(|cell| cell.trim().is_empty())
}

/// Returns a cell without the blanks around it. It is empty if the table lacks the column.
pub fn cell(row: &[String], column: Option<usize>) -> &str {
    column.map_or("", |column| row[column].trim())
}

/// Reads a number with a decimal point or a decimal comma.
pub fn number(cell: &str) -> Option<f64> {
    cell.trim().replace(',', ".").parse().ok().filter(|number: &f64| number.is_finite())
}

/// Spreadsheets treat everything after an apostrophe as text.
fn without_formula(cell: &str) -> String {
    let has_sign = cell.trim_start_matches(' ').starts_with(['=', '+', '-', '@', '\t', '\r']);
    let is_formula = has_sign && cell != "-" && number(cell).is_none();
    format!("{}{cell}", if is_formula { "'" } else { "" })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::collection::vec;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    #[test]
    fn a_table_is_read_however_it_was_saved() {
        let text = "id;name\r\n\r\n007;张三, 李\r\n";
        let little = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let saved: [Vec<u8>; 8] = [
            text.into(),
            format!("\u{feff};\n{text}").into(),
            format!("sep=;\n{text}").into(),
            text.replace('\n', "").into(),
            little(&format!("\u{feff}{}", text.replace(';', "\t"))),
            little(text),
            text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            encoding_rs::GBK.encode(text).0.into(),
        ];
        for bytes in saved {
            let table = Table::parse(&bytes).expect("a valid table");
            assert_eq!(table.headings, ["id", "name"]);
            assert_eq!(table.rows, [["007", "张三, 李"]]);
        }
        assert_eq!(Table::parse(b"name\nH\xe9l\xe8ne").expect("valid").rows, [["Hélène"]]);
    }

    #[test]
    fn a_workbook_and_a_row_with_too_many_cells_are_refused() {
        assert!(Table::parse(b"PK\x03\x04").unwrap_err().contains("save it as CSV"));
        assert!(Table::parse(b"name,id\nLi, Al,7").unwrap_err().contains("more cells"));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]

        #[test]
        fn each_cell_comes_back_and_none_is_a_formula(
            rows in vec(vec("[a0张=@,;\t\n\" ]{0,6}", 2), 0..4),
            separator in proptest::sample::select(&SEPARATORS[..]),
        ) {
            let table = Table { headings: vec!["id".into(), "name".into()], rows, separator };
            let written = table.clone().without_formulas().to_csv().unwrap();
            let read = Table::parse(written.as_bytes()).unwrap().rows.concat();
            prop_assert!(!read.iter().any(|cell| cell.starts_with(['=', '@'])));
            let texts: Vec<&str> = read.iter().map(|it| it.trim_start_matches('\'')).collect();
            prop_assert_eq!(texts, table.rows.concat());
        }

        #[test]
        fn any_bytes_give_an_error_or_rows_of_one_width(bytes in vec(any::<u8>(), 0..200)) {
            if let Ok(table) = Table::parse(&bytes) {
                prop_assert!(table.rows.iter().all(|row| row.len() == table.headings.len()));
            }
        }
    }
}
