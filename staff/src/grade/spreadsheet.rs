//! Reads a table as spreadsheets save it, and writes one that they can open. Every cell is text, so
//! an id keeps its leading zeros.

use crate::grade::names::letters;
use crate::grade::print_notice;
use crate::grade::uploads::name_encoding::guess_encoding;
use course::{Result, about};
use encoding_rs::UTF_8;
use std::fs;
use std::path::Path;

/// Without this at its start, Excel does not read a table as UTF-8.
pub(crate) const BYTE_ORDER_MARK: &str = "\u{feff}";

const SEPARATORS: [u8; 3] = [b'\t', b';', b','];

/// The first bytes of `.xlsx` and `.ods`, and of `.xls`.
const WORKBOOKS: [&[u8]; 2] = [b"PK\x03\x04", b"\xd0\xcf\x11\xe0"];

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Table {
    pub headings: Vec<String>,
    /// Each row has a cell for each heading.
    pub rows: Vec<Vec<String>>,
    pub separator: u8,
}

impl Table {
    /// Prints a notice if the encoding is a guess.
    pub(super) fn read(file: &Path) -> Result<Table> {
        let bytes = fs::read(file).map_err(about(file))?;
        let table = Table::parse(&bytes).map_err(about(file))?;
        let encoding = guess_encoding(&bytes).decode(&bytes).1;
        // The output encoding of UTF-16 is UTF-8 too.
        if encoding.output_encoding() != UTF_8 {
            let mut cells = table.rows.iter().flatten().chain(&table.headings);
            let example = cells.find(|cell| !cell.is_ascii()).map_or("", String::as_str);
            print_notice(format!(
                "{} is not Unicode, so it was read as {}. If \"{example}\" is spelled wrongly, \
                 save the file as \"CSV UTF-8\", and repeat this command",
                file.display(),
                encoding.name()
            ));
        }
        Ok(table)
    }

    pub(super) fn parse(bytes: &[u8]) -> Result<Table> {
        if WORKBOOKS.iter().any(|start| bytes.starts_with(start)) {
            return Err("this is a workbook: save it as CSV".into());
        }
        let (text, _, is_damaged) = guess_encoding(bytes).decode(bytes);
        if is_damaged || text.contains('\0') {
            return Err(String::from("its encoding is unknown: save it as \"CSV UTF-8\"").into());
        }
        let text = text.trim_start_matches(BYTE_ORDER_MARK);
        let separator = separator_of(text);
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
    pub(super) fn column(&self, headings: &[&str]) -> Option<usize> {
        let position = |wanted| self.headings.iter().position(|it| letters(it) == letters(wanted));
        headings.iter().copied().find_map(position)
    }

    /// Returns the table with each cell that looks like a formula marked as text.
    pub(crate) fn without_formulas(mut self) -> Table {
        for cell in self.headings.iter_mut().chain(self.rows.iter_mut().flatten()) {
            *cell = without_formula(cell);
        }
        self
    }

    pub(crate) fn to_csv(&self) -> Result<String> {
        let mut writer = csv::WriterBuilder::new().delimiter(self.separator).from_writer(vec![]);
        for row in [&self.headings].into_iter().chain(&self.rows) {
            writer.write_record(row).map_err(|error| error.to_string())?;
        }
        let bytes = writer.into_inner().map_err(|error| error.to_string())?;
        Ok(String::from_utf8(bytes).map_err(|error| error.to_string())?)
    }
}

/// Returns the sign that the first line has most often outside quotes.
fn separator_of(text: &str) -> u8 {
    let line = text.split(['\r', '\n']).find(|line| !line.trim().is_empty()).unwrap_or_default();
    let unquoted: String = line.split('"').step_by(2).collect();
    let count = |sign: &u8| unquoted.bytes().filter(|byte| byte == sign).count();
    SEPARATORS.into_iter().max_by_key(count).expect("there are separators")
}

fn fitted(mut row: Vec<String>, width: usize) -> Result<Vec<String>> {
    if !is_blank(row.get(width..).unwrap_or_default()) {
        let advice = "put a cell that contains the separator in quotes";
        return Err(
            format!("the row {row:?} has more cells than the {width} headings: {advice}").into()
        );
    }
    row.resize(width, String::new());
    Ok(row)
}

pub(super) fn is_blank(row: &[String]) -> bool {
    row.iter().all(|cell| cell.trim().is_empty())
}

/// Returns a cell without the blanks around it. It is empty if the table lacks the column.
pub(super) fn cell(row: &[String], column: Option<usize>) -> &str {
    column.map_or("", |column| row[column].trim())
}

/// Reads a number with a decimal point or a decimal comma.
pub(super) fn number(cell: &str) -> Option<f64> {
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
        let saved: [Vec<u8>; 5] = [
            text.into(),
            format!("\u{feff};\n{text}").into(),
            format!("sep=;\n{text}").into(),
            text.replace('\n', "").into(),
            little(&format!("\u{feff}{}", text.replace(';', "\t"))),
        ];
        for bytes in saved {
            let table = Table::parse(&bytes).expect("a valid table");
            assert_eq!(table.headings, ["id", "name"]);
            assert_eq!(table.rows, [["007", "张三, 李"]]);
        }
        assert!(Table::parse(&little(text)).unwrap_err().message.contains("CSV UTF-8"));
    }

    #[test]
    fn a_table_in_the_encoding_of_its_system_keeps_its_names() {
        for (encoding, names) in [
            ("gbk", ["张三", "李四"]),
            ("big5", ["陳怡君", "林志豪"]),
            ("euc-kr", ["김민준", "이서연"]),
            ("shift_jis", ["佐藤 さくら", "鈴木 太郎"]),
            ("windows-1250", ["Łukasz Dvořák", "Małgorzata Wójcik"]),
            ("windows-1251", ["Иван Петров", "Анна Смирнова"]),
            ("windows-1252", ["Hélène Müller", "José Núñez"]),
        ] {
            let encoding = encoding_rs::Encoding::for_label(encoding.as_bytes()).unwrap();
            let text = format!("name\r\n{}\r\n", names.join("\r\n"));
            assert_eq!(Table::parse(&encoding.encode(&text).0).unwrap().rows.concat(), names);
        }
    }

    #[test]
    fn a_workbook_and_a_row_with_too_many_cells_are_refused() {
        assert!(Table::parse(b"PK\x03\x04").unwrap_err().message.contains("save it as CSV"));
        assert!(Table::parse(b"name,id\nLi, Al,7").unwrap_err().message.contains("more cells"));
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
