//! Reads the names, teams and times in Gradescope's export of an assignment.

use crate::grade::students::people::Person;
use chrono::{DateTime, FixedOffset};
use course::Result;
use std::collections::BTreeMap;
use yaml_rust2::{Yaml, YamlLoader};

/// This file is next to the folders of the submissions.
pub(crate) const METADATA_FILE: &str = "submission_metadata.yml";

/// The submissions, by the names of their folders.
pub(crate) type Metadata = BTreeMap<String, Submitted>;

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Submitted {
    pub team: Vec<Person>,
    pub time: Option<DateTime<FixedOffset>>,
}

pub(crate) fn parse(bytes: &[u8]) -> Result<Metadata> {
    let (text, ..) = encoding_rs::UTF_8.decode(bytes);
    // An export may end a document between two submissions.
    let documents = YamlLoader::load_from_str(&text).map_err(|error| error.to_string())?;
    let mut metadata = Metadata::new();
    for (folder, fields) in documents.iter().filter_map(Yaml::as_hash).flatten() {
        let submitters = fields[":submitters"].as_vec().into_iter().flatten();
        let team = submitters.map(person).filter(|it| *it != Person::default()).collect();
        let time = scalar(&fields[":created_at"]).parse().ok();
        metadata.insert(scalar(folder), Submitted { team, time });
    }
    metadata.retain(|_, submitted| !submitted.team.is_empty());
    if metadata.is_empty() { Err("it names no submitters".into()) } else { Ok(metadata) }
}

fn person(fields: &Yaml) -> Person {
    Person::new(&scalar(&fields[":name"]), [":sid", ":email"].map(|key| scalar(&fields[key])))
}

fn scalar(value: &Yaml) -> String {
    match value {
        Yaml::String(text) | Yaml::Real(text) => text.clone(),
        Yaml::Integer(number) => number.to_string(),
        _ => String::new(),
    }
}

#[test]
fn the_active_submission_counts_in_every_document() {
    let text = "---
submission_1:
  :submitters:
  - :name: Ann Li
    :sid: '007'
    :email:
  :created_at: 2027-02-01 23:10:00.123456000 Z
  :history:
  - :submitters: [{':name': Bo}]
    :created_at: 2027-03-01 00:00:00.000000000 Z
...
submission_2:
  :submitters:
  - :name: Cy
  :created_at: 2027-02-01 15:10:00.123456000 -08:00
";
    let metadata = parse(text.as_bytes()).expect("valid");
    assert_eq!(metadata["submission_1"].team, [Person::new("Ann Li", ["007"])]);
    let time = "2027-02-01T23:10:00.123456Z".parse().expect("a time");
    assert_eq!(Vec::from_iter(metadata.values().map(|it| it.time)), [Some(time); 2]);
    assert!(parse(b"a: [").is_err() && parse(b"a: 1").is_err());
}
