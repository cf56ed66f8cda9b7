//! Reads the comments of a scenario, which are the captions of its picture.

use super::{find_heading, lines};

/// Returns the comments above the first step, and then those of each step. A comment on its own
/// line belongs to the next step. The comments of a pasted report are about another run.
#[doc(hidden)]
pub fn comments(bytes: &[u8]) -> Vec<String> {
    let text = lines::decode(bytes).replace("\r\n", "\n");
    let (content, _) = lines::split(&text);
    let Some(first_step) = content.get(2).filter(|_| find_heading(&content).is_none()) else {
        return Vec::new();
    };
    let mut comments = vec![String::new(); content.len() - 1];
    for (line, number) in text.split(['\n', '\r']).zip(1..) {
        let step = content[2..].partition_point(|step| step.number < number) + 1;
        let place = if number < first_step.number { 0 } else { step };
        if let Some((_, words)) = line.split_once(['#', '＃'])
            && let Some(comment) = comments.get_mut(place)
        {
            *comment = format!("{comment} {}", words.trim()).trim().to_owned();
        }
    }
    comments
}

#[test]
fn each_comment_belongs_to_its_step_however_the_lines_end() {
    let text = "# Why\nraftlab scenario 1\npart 2A\n# and how.\nstart 3 servers\n\n# Above,\n\
        elect A ＃ 旁边，#1\nheal\n# The end.";
    for newline in ["\n", "\r\n", "\r"] {
        let found = comments(text.replace('\n', newline).as_bytes());
        assert_eq!(found, ["Why and how.", "", "Above, 旁边，#1", ""]);
    }
    assert!((0..text.len()).all(|end| comments(&text.as_bytes()[..end]).len() <= 4));
}
