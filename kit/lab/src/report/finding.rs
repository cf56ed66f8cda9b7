//! Puts a finding into the words of a diagnosis.

use super::diagnosis::{Row, Section};
use crate::report::findings::seen;
use explain::{Detail, Finding, Kind, Language};
use viewer::diagnosis::Moment;

/// Returns a finding with its rows. Most places in those rows are guesses, which each row says.
pub(crate) fn section(finding: &Finding, language: Language) -> Section {
    let mut heading = seen(finding, language);
    if finding.kind == Kind::Story && heading.starts_with(language.choose("of ", "")) {
        heading = format!("{}{heading}", language.choose("the story ", "经过："));
    }
    let details = finding.details.iter().filter(|detail| detail.text.id != "lines-guessed");
    let row = |(position, detail): (usize, &Detail)| {
        let is_timed = detail.label.id == "verbatim";
        let time = detail.label.text(language);
        Row {
            margin: if is_timed { format!("{}  ", time.trim()) } else { String::new() },
            text: sentence(detail, language),
            rank: if finding.kind == Kind::Story { detail.rank } else { position },
            is_to_copy: false,
            moment: detail.event.map(Moment::Event),
        }
    };
    Section { rows: details.enumerate().map(row).collect(), ..Section::new(heading) }
}

/// Returns a detail with the words that let it stand without its label.
pub(crate) fn sentence(detail: &Detail, language: Language) -> String {
    let opening = match detail.label.id {
        "label-handling" => language.choose("it handled ", "它处理了 "),
        "label-longest" => language.choose("the longest wait was ", "最长的等待是 "),
        "label-since" => language.choose("since then, ", "此后，"),
        "label-earlier" => language.choose("before that, ", "在此之前，"),
        "label-logs" => language.choose("the log of ", "日志："),
        "label-and" => language.choose("and ", "而且 "),
        "label-status" => language.choose("its status: ", "它的状态："),
        _ => "",
    };
    let text = detail.text.text(language);
    let guess = language.choose("guess", "猜测");
    match &detail.place {
        None => format!("{opening}{text}"),
        Some(place) if is_look_at(detail) => format!("{guess}: {place}  {text}"),
        Some(place) if is_change(detail) => format!("{text} ({guess}: {place})"),
        // This sentence ends with its place.
        Some(place) if detail.label.id == "label-timer" => format!("{text} {place}"),
        Some(place) => format!("{opening}{text} ({place})"),
    }
}

/// Whether a detail belongs to the guesses at the faulty lines.
pub(crate) fn is_look_at(detail: &Detail) -> bool {
    detail.label.id == "label-look-at"
}

/// Whether a detail says how a transition changed a variable.
pub(crate) fn is_change(detail: &Detail) -> bool {
    detail.label.id == "label-changed" && detail.text.id != "lines-guessed"
}
