//! Writes an API as lines, each with a path and one fact about it that a program can rely on.
//!
//! A compatible change only adds lines. If an addition can break a program, one line lists
//! everything that exists: the variants of an exhaustive enum, the fields of a struct that can be
//! written as a literal, and the items that a trait requires.

use super::items::{Definition, Item, Items, tagged};
use super::syntax::{Syntax, enclosed, word};
use crate::check::promises::{list, text};
use serde_json::Value;
use std::cell::RefCell;
use std::collections::BTreeSet;

pub type Record = BTreeSet<String>;

/// The traits that the compiler implements, but that stable Rust cannot name.
const UNSTABLE: [&str; 2] = ["Freeze", "StructuralPartialEq"];

/// Stands for an item that programs cannot use.
const PRIVATE: &str = "{private}";

/// Returns the path that a line is about.
pub fn path_of(line: &str) -> &str {
    line.split(' ').next().unwrap_or_default()
}

/// Returns the record of these items. An item with several paths gets the one that it has in the
/// `earlier` record, so that a move or an additional path changes no line.
pub fn record(items: &Items<'_>, earlier: &Record) -> Record {
    let earlier = earlier.iter().map(|line| path_of(line)).collect();
    let names = Names { items, earlier, open: RefCell::default() };
    let mut lines = Record::new();
    for (definition, paths) in &items.paths {
        let name = names.of(definition);
        for path in paths {
            if definition.0 == "module" && items.defined.contains_key(definition) {
                lines.insert(format!("{path} mod"));
            } else if *path != name {
                lines.insert(format!("{path} is {name}"));
            }
        }
    }
    let mut done = BTreeSet::new();
    while let Some(definition) = names.next() {
        let Some(&item) = items.defined.get(&definition) else { continue };
        if done.insert(definition.clone()) {
            let name = &|definition: &Definition| names.of(definition);
            let syntax = Syntax { of: item.of, name, this: String::new() };
            Writer { syntax, lines: &mut lines }.item(&names.of(&definition), item);
        }
    }
    lines
}

struct Names<'n> {
    items: &'n Items<'n>,
    earlier: BTreeSet<&'n str>,
    /// The items that have been named. A signature may contain a type that has no public path.
    open: RefCell<BTreeSet<Definition>>,
}

impl Names<'_> {
    fn next(&self) -> Option<Definition> {
        self.open.borrow_mut().pop_first()
    }

    fn of(&self, definition: &Definition) -> String {
        let path = &definition.1;
        let (first, last) = (path.split("::").next(), path.rsplit("::").next());
        let short = format!("{}::{}", first.unwrap_or_default(), last.unwrap_or_default());
        if !self.items.defined.contains_key(definition) {
            // The compiler is pinned, but other crates may move items between private modules.
            return if matches!(first, Some("core" | "alloc" | "std")) {
                path.clone()
            } else {
                short
            };
        }
        if !self.items.defined[definition].is_public() {
            return PRIVATE.to_owned();
        }
        self.open.borrow_mut().insert(definition.clone());
        let paths = self.items.paths.get(definition).into_iter().flatten();
        let rank = |path: &&String| (!self.earlier.contains(path.as_str()), path.len());
        paths.min_by_key(rank).cloned().unwrap_or(short)
    }
}

struct Writer<'w> {
    syntax: Syntax<'w>,
    lines: &'w mut Record,
}

impl Writer<'_> {
    fn add(&mut self, path: &str, fact: &str) {
        self.lines.insert(format!("{path} {fact}"));
    }

    fn item(&mut self, path: &str, item: Item<'_>) {
        let (kind, inner) = item.inner();
        let generics = self.syntax.generics(&inner["generics"]);
        let ty = self.syntax.after(": ", &inner["type"]);
        let fact = match kind {
            "function" => self.syntax.function(inner),
            "struct_field" => format!("field: {}", self.syntax.ty(inner)),
            _ => {
                let words = [("is_unsafe", "unsafe "), ("is_mutable", "mut ")];
                let words = words.map(|(flag, text)| word(&inner[flag], text)).concat();
                let bounds = enclosed(": ", &self.syntax.bounds(&inner["bounds"]), "");
                format!("{words}{}{generics}{bounds}{ty}", kind.replace("module", "mod"))
            }
        };
        self.add(path, &fact);
        if inner["header"]["is_const"] == true {
            self.add(path, "is const");
        }
        match kind {
            "struct" | "variant" => self.fields(path, item),
            "enum" => self.variants(path, item),
            "trait" => self.requirements(path, item),
            "macro" => {
                let rules = text(inner).split_once('{').unwrap_or_default().1;
                for (rule, _) in rules.split("};").filter_map(|rule| rule.rsplit_once("=>")) {
                    // By convention, a rule that only the macro itself uses begins with `@`.
                    if !rule.trim_start_matches(['(', ' ', '\n']).starts_with('@') {
                        self.add(path, &rule.split_whitespace().collect::<Vec<_>>().join(" "));
                    }
                }
            }
            _ => {}
        }
        // An impl for a type of the same crate belongs to that type. Blanket impls such as
        // `Any` follow from the others.
        for block in item.all(&inner["impls"]).chain(item.all(&inner["implementations"])) {
            let owner = &block.inner().1["for"]["resolved_path"]["id"];
            let is_own = *owner == item.json["id"] || item.of["index"][owner.to_string()].is_null();
            if is_own && block.inner().1["blanket_impl"].is_null() {
                self.implementation(path, block);
            }
        }
    }

    fn members<'j>(&mut self, path: &str, of: Item<'j>, ids: &'j Value) -> Vec<&'j str> {
        of.all(ids).for_each(|member| self.item(&format!("{path}::{}", member.name()), member));
        of.all(ids).map(Item::name).collect()
    }

    fn fields(&mut self, path: &str, item: Item<'_>) {
        let (shape, fields) = tagged(&item.inner().1["kind"]);
        let ids = fields.get("fields").unwrap_or(fields);
        let mut names = self.members(path, item, ids);
        let is_open = fields["has_stripped_fields"] != true && names.len() == list(ids).len();
        if is_open && item.is_exhaustive() {
            names.sort_unstable();
            let [open, close] = if shape == "tuple" { ["(", ")"] } else { ["{", "}"] };
            let literal = format!("has only the fields {open}{}{close}", names.join(", "));
            self.add(path, if fields.is_null() { "is a unit" } else { &literal });
        }
    }

    fn variants(&mut self, path: &str, item: Item<'_>) {
        let inner = item.inner().1;
        let names = self.members(path, item, &inner["variants"]);
        if item.is_exhaustive() && inner["has_stripped_variants"] != true {
            self.add(path, &format!("has only the variants {}", names.join(", ")));
        }
        for variant in item.all(&inner["variants"]) {
            if let Some(value) = variant.inner().1["discriminant"]["value"].as_str() {
                self.add(&format!("{path}::{}", variant.name()), &format!("= {value}"));
            }
        }
    }

    fn requirements(&mut self, path: &str, item: Item<'_>) {
        let inner = item.inner().1;
        self.members(path, item, &inner["items"]);
        let is_required = |member: &Item<'_>| match member.inner() {
            ("function", function) => function["has_body"] != true,
            ("assoc_const", constant) => constant["value"].is_null(),
            (_, ty) => ty["type"].is_null(),
        };
        let required = item.all(&inner["items"]).filter(is_required).map(Item::name);
        let required = Vec::from_iter(required.collect::<BTreeSet<_>>()).join(", ");
        self.add(path, &format!("requires only {{{required}}}"));
        if inner["is_dyn_compatible"] == true {
            self.add(path, "is dyn compatible");
        }
    }

    fn implementation(&mut self, path: &str, block: Item<'_>) {
        let inner = block.inner().1;
        if UNSTABLE.contains(&text(&inner["trait"]["path"])) || inner["is_negative"] == true {
            return;
        }
        let generics = self.syntax.generics(&inner["generics"]);
        let ty = self.syntax.ty(&inner["for"]);
        if inner["trait"].is_null() {
            self.syntax.this.clone_from(&ty);
            let names = self.members(path, block, &inner["items"]);
            self.syntax.this.clear();
            for name in names.into_iter().filter(|_| ty != path) {
                self.add(&format!("{path}::{name}"), &format!("in impl{generics} {ty}"));
            }
            return;
        }
        let ty = if ty == path { String::new() } else { format!(" for {ty}") };
        let header = format!("impl{generics} {}{ty}", self.syntax.path(&inner["trait"]));
        if header.contains(PRIVATE) {
            return;
        }
        self.add(path, &header);
        for member in block.all(&inner["items"]).filter(|member| member.inner().0 == "assoc_type") {
            let ty = self.syntax.ty(&member.inner().1["type"]);
            self.add(path, &format!("{header} has {} = {ty}", member.name()));
        }
    }
}
