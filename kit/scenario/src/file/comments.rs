//! Reads the comments of a scenario, which are the captions of its picture.

use super::{find_heading, lines};

const SIGNS: [char; 2] = ['#', '＃'];

/// Returns the comments above the first step, and then those of each step. A comment on its own
/// line belongs to the next step, unless it is indented. The comments of a pasted report are about
/// another run.
pub fn comments(bytes: &[u8]) -> Vec<String> {
    let text = lines::decode(bytes).replace("\r\n", "\n");
    let (content, _) = lines::split(&text);
    let Some(first_step) = content.get(2).filter(|_| find_heading(&content).is_none()) else {
        return Vec::new();
    };
    let mut comments = vec![String::new(); content.len() - 1];
    for (line, number) in text.split(['\n', '\r']).zip(1..) {
        let step = content[2..].partition_point(|step| step.number < number) + 1;
        let goes_on = line.starts_with([' ', '\t']) && line.trim_start().starts_with(SIGNS);
        let place = if number < first_step.number { 0 } else { step - usize::from(goes_on) };
        if let Some((_, words)) = line.split_once(SIGNS)
            && let Some(comment) = comments.get_mut(place)
        {
            *comment =
                format!("{comment} {}", words.trim_start_matches(SIGNS).trim()).trim().to_owned();
        }
    }
    comments
}

#[test]
fn each_comment_belongs_to_its_step_however_the_lines_end() {
    let text = "# Why\nraftlab scenario 1\npart 2A\n# and how.\nstart 3 servers\n\n# Above,\n\
        elect A ＃ 旁边，#1\n  ## below\nheal\n# The end.";
    for newline in ["\n", "\r\n", "\r"] {
        let found = comments(text.replace('\n', newline).as_bytes());
        assert_eq!(found, ["Why and how.", "", "Above, 旁边，#1 below", ""]);
    }
    assert!((0..text.len()).all(|end| comments(&text.as_bytes()[..end]).len() <= 4));
}
