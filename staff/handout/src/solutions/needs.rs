//! Finds the items that a learner needs along with an item of the reference.

use super::Versions;
use crate::items::Item;
use std::collections::{BTreeMap, BTreeSet};

/// For each item, the positions of the items that it needs directly.
pub struct Needs(Vec<Vec<usize>>);

/// How code uses a name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Use<'s> {
    /// A type, a constant, a variant or a free function.
    Plain(&'s str),
    Method(&'s str),
    Field(&'s str),
    /// A struct with all its fields.
    Literal(&'s str),
}

struct Names<'s> {
    of: &'s Versions<'s>,
    uses: BTreeSet<Use<'s>>,
    /// The names for whose sake a learner needs this item.
    offers: Vec<Use<'s>>,
}

impl Needs {
    pub fn of(all: &[Versions]) -> Needs {
        let mut definitions: BTreeMap<Use, usize> = BTreeMap::new();
        for name in all.iter().flat_map(|it| defined(it.item)) {
            *definitions.entry(name).or_default() += 1;
        }
        let names: Vec<Names> = all.iter().map(Names::of).collect();
        let written: Vec<usize> = (0..all.len()).filter(|at| all[*at].is_written()).collect();
        let mut needs = vec![Vec::new(); all.len()];
        for user in &written {
            let is_needed = |other: &&usize| names[*user].needs(&names[**other], &definitions);
            needs[*user] = written.iter().filter(is_needed).copied().collect();
        }
        Needs(needs)
    }

    /// Returns these items, and all that they need.
    pub fn closure(&self, items: impl IntoIterator<Item = usize>) -> BTreeSet<usize> {
        let mut found = BTreeSet::new();
        let mut open: Vec<usize> = items.into_iter().collect();
        while let Some(item) = open.pop() {
            if found.insert(item) {
                open.extend(&self.0[item]);
            }
        }
        found
    }
}

impl<'s> Names<'s> {
    fn of(of: &'s Versions<'s>) -> Names<'s> {
        let mut offers = defined(of.item);
        // A function that has its own step waits for that step.
        let is_helper = of.item.kind == "fn" && of.is_changed() && of.steps.is_empty();
        if let Some(given) = of.given.filter(|_| !is_helper) {
            let known = defined(given);
            offers.retain(|name| !known.contains(name) || matches!(name, Use::Literal(_)));
        }
        Names { of, uses: uses(of.item), offers }
    }

    fn needs(&self, other: &Names, definitions: &BTreeMap<Use, usize>) -> bool {
        let item = other.of.item;
        let is_used = |name: &Use| match name {
            _ if !self.uses.contains(name) => false,
            Use::Method(_) | Use::Field(_) => definitions[name] == 1 || self.mentions_type_of(item),
            Use::Plain(_) | Use::Literal(_) => true,
        };
        let is_of_new_trait = item.block.contains(" for ") && other.of.given.is_none();
        match item.kind {
            "mod" => self.of.file.file_stem().is_some_and(|name| *name == *item.name),
            "use" if self.of.file != other.of.file || self.of.item.kind == "use" => false,
            _ if is_of_new_trait => {
                self.of.item.name == item.owner() || self.of.item.block == item.block
            }
            _ => other.offers.iter().any(is_used) || self.breaks(other),
        }
    }

    /// Tells members of the same name apart. The reference names variables after their types.
    fn mentions_type_of(&self, item: &Item) -> bool {
        let name = if item.block.is_empty() { &item.name } else { item.owner() };
        let variable = name.to_lowercase();
        let forms = [Use::Plain(name), Use::Plain(&variable), Use::Field(&variable)];
        self.of.item.owner() == name || forms.iter().any(|form| self.uses.contains(form))
    }

    /// Whether this is a type whose new fields or variants keep the other item's earlier version
    /// from compiling.
    fn breaks(&self, other: &Names) -> bool {
        let name = &self.of.item.name;
        let earlier = || [other.of.before, other.of.given].into_iter().flatten();
        match self.of.item.kind {
            "struct" if other.uses.contains(&Use::Literal(name)) => {
                earlier().any(|it| uses(it).contains(&Use::Literal(name)))
            }
            "enum" if self.offers.iter().any(|variant| other.uses.contains(variant)) => {
                earlier().any(|it| it.code.contains(&format!("{name}::")))
            }
            _ => false,
        }
    }
}

fn defined(item: &Item) -> Vec<Use<'_>> {
    let name = item.name.as_str();
    let mut names = vec![if item.block.is_empty() { Use::Plain(name) } else { Use::Method(name) }];
    names.extend((item.kind == "struct").then_some(Use::Literal(name)));
    for (before, word, after) in words(item) {
        names.extend(match item.kind {
            "use" if after.starts_with([',', ';', '}']) => Some(Use::Plain(word)),
            "struct" if after.starts_with(": ") => Some(Use::Field(word)),
            "enum" if before == "    " => Some(Use::Plain(word)),
            _ => None,
        });
    }
    names
}

fn uses(item: &Item) -> BTreeSet<Use<'_>> {
    let mut uses = BTreeSet::from([Use::Plain(item.owner())]);
    for (before, word, after) in words(item) {
        let word = if word == "Self" { item.owner() } else { word };
        if before.ends_with('.') && !before.ends_with("..") {
            uses.insert(if after.starts_with('(') { Use::Method(word) } else { Use::Field(word) });
            continue;
        }
        uses.insert(Use::Plain(word));
        if before.ends_with("::") {
            uses.insert(Use::Method(word));
        }
        if after.starts_with(" {") && !before.ends_with("-> ") {
            uses.insert(Use::Literal(word));
        }
    }
    uses
}

/// Returns the words outside of comments, each between the rest of its line.
fn words(item: &Item) -> Vec<(&str, &str, &str)> {
    let is_letter = |it: char| it.is_ascii_alphanumeric() || it == '_';
    let mut words = Vec::new();
    for line in item.code.lines() {
        let line = line.split_once("//").map_or(line, |(code, _)| code);
        let mut end = 0;
        while let Some(gap) = line[end..].find(is_letter) {
            let start = end + gap;
            end = line[start..].find(|it| !is_letter(it)).map_or(line.len(), |it| start + it);
            words.push((&line[..start], &line[start..end], &line[end..]));
        }
    }
    words
}
