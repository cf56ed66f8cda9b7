//! The rules for grading a class, from a small TOML file: which parts are graded, how often each
//! test runs, and what a test is worth if it does not always pass. `docs/grading.md` has
//! examples.

pub mod recommended;
pub(super) mod seeds;
mod text;

use chrono::{DateTime, FixedOffset};
use course::{Course, Facts, Part, Result, Seeds, about};
use recommended::FirstSeeds;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::fs;
use std::num::NonZeroU32;
use std::path::Path;

/// How many scenarios a graded hunt plays, unless the rules give a number.
const DEFAULT_SCENARIOS: u32 = 100;

#[derive(Debug, Default, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GradingRules {
    /// Which parts or labs are graded: `["2A", "2B"]`.
    #[serde(deserialize_with = "text::names")]
    pub parts: Vec<String>,
    /// How often each test runs on real threads.
    #[serde(default)]
    pub runs: u32,
    /// Whether each server has its own process in these runs (`MODE=process`).
    #[serde(default)]
    pub processes: bool,
    /// The seeds that each test is simulated with: `"7000..8000"`.
    #[serde(default, deserialize_with = "text::seeds")]
    pub seeds: Option<String>,
    /// Whether students get the records of their failures on real threads.
    #[serde(default)]
    pub records: bool,
    /// Whether a hunt may start a group of one server. No graded test does.
    #[serde(default)]
    pub lone_servers: bool,
    /// Which facts a solution must provide.
    #[serde(default)]
    pub facts: Facts,
    /// How long a test may take, in seconds.
    pub time_limit: Option<NonZeroU32>,
    /// An upload with a later time is marked as late. That changes no points.
    #[serde(default, deserialize_with = "text::time")]
    pub deadline: Option<DateTime<FixedOffset>>,
    /// The scoring of every part that has no scoring of its own.
    #[serde(default)]
    pub score: Scoring,
    #[serde(default)]
    pub part: BTreeMap<String, Scoring>,
    /// Set for [the recommended policy](recommended), whose pieces have rules of their own.
    #[serde(skip)]
    pub recommended: Option<FirstSeeds>,
    #[serde(skip)]
    pub is_of_file: bool,
}

/// How passing runs become points.
#[derive(Debug, Clone, Copy, PartialEq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Scoring {
    /// The points that the part is worth. `None` means those in the course's table.
    pub points: Option<f64>,
    /// If no more than this share of the runs passes, there are no points. With 1, all runs must
    /// pass.
    pub above: f64,
    /// Above that share, the points grow with this power: evenly with 1, slowly at first with 2.
    pub power: f64,
    /// What passes or fails in a run: each test by itself, or the part as a whole.
    pub each: ScoringUnit,
    /// How many scenarios a hunt plays. Each of them is a run.
    pub scenarios: Option<NonZeroU32>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ScoringUnit {
    Test,
    /// A run of the part passes if all its tests do.
    Part,
}

impl Default for Scoring {
    /// The course's own scoring: a test earns its points if all its runs passed.
    fn default() -> Scoring {
        Scoring { points: None, above: 1.0, power: 1.0, each: ScoringUnit::Test, scenarios: None }
    }
}

impl Scoring {
    /// Returns the share of the points for a share of passing runs, both from 0 to 1.
    pub(crate) fn share_of_points(&self, passing: f64) -> f64 {
        match self.above < 1.0 {
            true => ((passing - self.above) / (1.0 - self.above)).max(0.0).powf(self.power),
            false => f64::from(u8::from(passing >= 1.0)),
        }
    }
}

impl GradingRules {
    /// MIT's policy: one run of each test on real threads.
    pub fn mit(parts: Vec<String>) -> GradingRules {
        GradingRules { parts, runs: 1, ..GradingRules::default() }
    }

    /// Returns the groups of tests that decide a part's points, each with its rules.
    pub fn pieces<'c>(&self, course: &'c Course, part: &'c Part) -> Vec<(&'c Part, GradingRules)> {
        match &self.recommended {
            Some(seeds) => {
                let first_seed = seeds.get(&part.name).copied().unwrap_or_default();
                recommended::pieces(course, part, first_seed)
            }
            None => vec![(part, self.clone())],
        }
    }

    /// The pieces of all graded parts.
    pub(crate) fn all_pieces<'c>(&self, course: &'c Course) -> Vec<(&'c Part, GradingRules)> {
        self.graded_parts(course).into_iter().flat_map(|part| self.pieces(course, part)).collect()
    }

    /// Parts with the same key run together. A part runs alone if it has its own seeds.
    pub fn results_key<'p>(&self, part: &'p Part) -> &'p str {
        if part.is_hunt() || self.recommended.is_some() { &part.name } else { &part.package }
    }

    /// Reads and checks a file. The error says what is wrong in it, with the line.
    pub fn read(file: &Path, course: &Course) -> Result<GradingRules> {
        let text = text::decode(&fs::read(file).map_err(about(file))?);
        let rules: GradingRules = toml::from_str(&text)
            .map_err(|error| text::explain(&text, &error))
            .map_err(about(file))?;
        GradingRules { is_of_file: true, ..rules }.validated(course).map_err(about(file))
    }

    /// Refuses rules that do not fit the course, or that are impossible.
    pub(crate) fn validated(mut self, course: &Course) -> Result<GradingRules> {
        for name in &mut self.parts {
            *name = our_name(name, course);
            if course.parts_named(name).is_empty() {
                let known = course.part_names().join(" ");
                return Err(format!("there is no part {name:?}; the parts are {known}").into());
            }
        }
        if self.parts.is_empty() {
            return Err(
                String::from("no parts to grade: set `parts`, for example to [\"2A\"]").into()
            );
        }
        let graded = self.graded_parts(course);
        self.part = self.scorings_by_our_names(&graded, course)?;
        let tested: Vec<&Part> = graded.iter().copied().filter(|part| !part.is_hunt()).collect();
        for (name, _) in self.part.iter().filter(|(_, score)| score.scenarios.is_some()) {
            if tested.iter().any(|part| part.name == *name) {
                return Err(
                    format!("[part.{name}] has `scenarios`, but only a hunt plays any").into()
                );
            }
        }
        if self.runs == 0 && self.seeds.is_none() && !tested.is_empty() {
            return Err("no tests to run: set `runs`, `seeds` or both".into());
        }
        if self.processes && self.runs == 0 {
            let why = "simulated servers share a process";
            return Err(format!("`processes = true` needs `runs` too, because {why}").into());
        }
        if self.records && (self.runs == 0 || self.processes) {
            let why = "only runs on real threads in one process are recorded";
            return Err(format!(
                "`records = true` needs `runs`, and no `processes`, because {why}"
            )
            .into());
        }
        let needs_one =
            tested.iter().find_map(|part| Some((&part.name, part.in_one_process.as_ref()?)));
        if let Some((name, why)) = needs_one.filter(|_| self.processes) {
            return Err(format!("processes = true is not possible for {name}: {why}").into());
        }
        if let Some(seeds) = &self.seeds {
            seeds.parse::<Seeds>().map_err(|why| format!("seeds: {why}"))?;
        }
        for score in self.part.values().chain([&self.score]) {
            let is_sound = (0.0..=1.0).contains(&score.above) && score.power > 0.0;
            if !is_sound || score.points.is_some_and(|points| points < 0.0 || !points.is_finite()) {
                let what =
                    "`above` must be from 0 to 1, `power` more than 0, and `points` not negative";
                return Err(format!("{what}: {score:?}").into());
            }
        }
        Ok(self)
    }

    /// Returns the tables `[part.NAME]` by the names of our parts. Each must name a graded part.
    fn scorings_by_our_names(
        &self,
        graded: &[&Part],
        course: &Course,
    ) -> Result<BTreeMap<String, Scoring>> {
        let names: Vec<&str> = graded.iter().map(|part| part.name.as_str()).collect();
        let mut written: BTreeMap<String, &String> = BTreeMap::new();
        for name in self.part.keys() {
            let part = match course.parts_named(&our_name(name, course))[..] {
                [part] if names.contains(&part.name.as_str()) => part,
                [first, _, ..] => {
                    let advice = format!("name one, as in [part.{}], or use [score]", first.name);
                    return Err(format!("[part.{name}] names several parts: {advice}").into());
                }
                _ => {
                    let names = names.join(" ");
                    return Err(format!(
                        "[part.{name}] has no effect: the graded parts are {names}"
                    )
                    .into());
                }
            };
            if let Some(other) = written.insert(part.name.clone(), name) {
                let part = &part.name;
                return Err(format!(
                    "[part.{other}] and [part.{name}] are both {part}: remove one"
                )
                .into());
            }
        }
        Ok(written.into_iter().map(|(ours, name)| (ours, self.part[name])).collect())
    }

    /// The parts that are graded, in course order.
    pub(crate) fn graded_parts<'c>(&self, course: &'c Course) -> Vec<&'c Part> {
        let named: Vec<_> = self.parts.iter().flat_map(|name| course.parts_named(name)).collect();
        let is_named = |part: &&Part| named.iter().any(|it| it.name == part.name);
        course.parts.iter().filter(is_named).collect()
    }

    /// Returns the settings of make for each batch of runs of these parts. If all runs must pass,
    /// a short batch of each kind comes first, because a test that fails it has already lost its
    /// points. A hunt must be the only part.
    pub fn run_batches(&self, parts: &[&Part]) -> Vec<String> {
        let all_must_pass = parts.iter().all(|part| self.scoring_for(part).above >= 1.0);
        let is_hunt = parts.iter().all(|part| part.is_hunt());
        let alone = if is_hunt && !self.lone_servers { " ALONE=off" } else { "" };
        let facts = self.facts.word().map(|word| format!(" RULES={word}")).unwrap_or_default();
        let simulated = |seeds: Seeds| format!("MODE=sim SEEDS={seeds}{alone}{facts}");
        let mode = if self.processes { "MODE=process " } else { "" };
        let on_real_threads = |runs: u32| format!("{mode}RUNS={runs}{facts}");
        let (seeds, runs) = match parts {
            [hunt] if hunt.is_hunt() => (self.seeds_of_hunt(hunt), 0),
            _ => (self.seeds(), self.runs),
        };
        let mut batches = Vec::new();
        if let Some(seeds) = seeds {
            batches.extend(match seeds.count().filter(|count| *count > 1 && all_must_pass) {
                Some(count) => {
                    // Few scenarios of a hunt show a given bug.
                    let first = if is_hunt { count.div_ceil(20) } else { 1 };
                    let batches = [seeds.part(0, first), seeds.part(first, count - first)];
                    batches.map(simulated).to_vec()
                }
                None => vec![simulated(seeds)],
            });
        }
        batches.extend(match runs {
            0 => vec![],
            runs if runs > 1 && all_must_pass => {
                vec![on_real_threads(1), on_real_threads(runs - 1)]
            }
            runs => vec![on_real_threads(runs)],
        });
        batches
    }

    /// Returns a notice if `points` replaces the points of the course, because a reader of the
    /// rules may take it for a bonus.
    pub(crate) fn replaced_points_notice(&self, course: &Course) -> Option<String> {
        let replaced = self.graded_parts(course).into_iter().filter_map(|part| {
            let (ours, theirs) = (self.scoring_for(part).points?, f64::from(part.points()));
            let name = &part.name;
            (theirs > 0.0 && ours != theirs)
                .then(|| format!("{name} is worth {ours} instead of {theirs}"))
        });
        let replaced = replaced.collect::<Vec<_>>().join(", ");
        (!replaced.is_empty())
            .then(|| format!("the policy replaces the course's points: {replaced}"))
    }

    /// Returns everything that decides a part's points. Saved grades have a checksum of this text.
    pub(crate) fn describe_for(&self, part: &Part) -> String {
        let Scoring { points, above, power, each, .. } = self.scoring_for(part);
        let batches = self.run_batches(&[part]);
        format!("{:?}", (batches, self.time_limit, points, above, power, each))
    }

    pub fn seeds(&self) -> Option<Seeds> {
        self.seeds.as_ref()?.parse().ok()
    }

    /// A hunt begins with the first of the `seeds`, so its scenarios are as secret as they are.
    fn seeds_of_hunt(&self, hunt: &Part) -> Option<Seeds> {
        let scenarios = self.scoring_for(hunt).scenarios.or(self.score.scenarios);
        let count = u64::from(scenarios.map_or(DEFAULT_SCENARIOS, NonZeroU32::get));
        let first = self.seeds().map_or(0, Seeds::first).min(u64::MAX - count);
        format!("{first}..{}", first + count).parse().ok()
    }

    pub(crate) fn scoring_for(&self, part: &Part) -> Scoring {
        self.part.get(&part.name).copied().unwrap_or(self.score)
    }

    /// The points of a perfect solution.
    pub fn points_for(&self, part: &Part) -> f64 {
        self.scoring_for(part).points.unwrap_or(part.points().into())
    }
}

/// Returns our name for a part or a lab: "2A" for "PartA" and "Part 2A", "hunt-2C" for "hunt-3C".
/// An unknown name stays as it is.
pub(crate) fn our_name(name: &str, course: &Course) -> String {
    let lowercase = name.trim().to_lowercase();
    let kind = ["beyond-", "hunt-"].into_iter().find(|kind| lowercase.starts_with(kind));
    let (kind, rest) = lowercase.split_at(kind.map_or(0, str::len));
    let rest = ["part", "lab"].iter().find_map(|word| rest.strip_prefix(word)).unwrap_or(rest);
    let rest = rest.trim_start_matches([' ', '-', '_']).to_uppercase();
    let candidates = [Some(rest.as_str()), course::our_part(&rest)];
    let mut candidates = candidates.into_iter().flatten().map(|part| format!("{kind}{part}"));
    candidates.find(|ours| !course.parts_named(ours).is_empty()).unwrap_or_else(|| name.to_owned())
}

#[cfg(test)]
mod tests;
