//! Writes an API as lines, each with a path and one fact about it that a program can rely on.
//!
//! A compatible change only adds lines. If an addition can break a program, one line lists
//! everything that exists: the variants of an exhaustive enum, the fields of a struct that can be
//! written as a literal, and the items that a trait requires.

use super::items::{Definition, Item, ItemIndex, split_enum_tag};
use super::syntax::{SignatureFormatter, enclose_non_empty, keyword_if};
use crate::check::compatibility::{json_array, json_str};
use serde_json::Value;
use std::cell::RefCell;
use std::collections::BTreeSet;

pub type ApiRecord = BTreeSet<String>;

/// The traits that the compiler implements, but that stable Rust cannot name.
const UNSTABLE_TRAITS: [&str; 2] = ["Freeze", "StructuralPartialEq"];

/// Stands for an item that programs cannot use.
const PRIVATE_PLACEHOLDER: &str = "{private}";

/// Returns the path that a line is about.
pub fn path_of(line: &str) -> &str {
    line.split(' ').next().unwrap_or_default()
}

/// Returns the record of these items. An item with several paths gets the one that it has in the
/// `earlier` record, so that a move or an additional path changes no line.
pub fn record_api(items: &ItemIndex<'_>, earlier_paths: &ApiRecord) -> ApiRecord {
    let earlier_paths = earlier_paths.iter().map(|line| path_of(line)).collect();
    let names = ItemNamer { items, earlier_paths, unwritten: RefCell::default() };
    let mut lines = ApiRecord::new();
    for (definition, paths) in &items.public_paths {
        let name_of = names.name_and_enqueue(definition);
        for path in paths {
            if definition.0 == "module" && items.by_definition.contains_key(definition) {
                lines.insert(format!("{path} mod"));
            } else if *path != name_of {
                lines.insert(format!("{path} is {name_of}"));
            }
        }
    }
    let mut done = BTreeSet::new();
    while let Some(definition) = names.pop_unwritten() {
        let Some(&item) = items.by_definition.get(&definition) else { continue };
        if done.insert(definition.clone()) {
            let name_of = &|definition: &Definition| names.name_and_enqueue(definition);
            let syntax = SignatureFormatter {
                crate_json: item.crate_json,
                name_of,
                self_type: String::new(),
            };
            RecordWriter { syntax, lines: &mut lines }
                .write_item(&names.name_and_enqueue(&definition), item);
        }
    }
    lines
}

struct ItemNamer<'n> {
    items: &'n ItemIndex<'n>,
    earlier_paths: BTreeSet<&'n str>,
    /// The items that have been named. A signature may contain a type that has no public path.
    unwritten: RefCell<BTreeSet<Definition>>,
}

impl ItemNamer<'_> {
    fn pop_unwritten(&self) -> Option<Definition> {
        self.unwritten.borrow_mut().pop_first()
    }

    fn name_and_enqueue(&self, definition: &Definition) -> String {
        let path = &definition.1;
        let (first, last) = (path.split("::").next(), path.rsplit("::").next());
        let short = format!("{}::{}", first.unwrap_or_default(), last.unwrap_or_default());
        if !self.items.by_definition.contains_key(definition) {
            // The compiler is pinned, but other crates may move items between private modules.
            return if matches!(first, Some("core" | "alloc" | "std")) {
                path.clone()
            } else {
                short
            };
        }
        if !self.items.by_definition[definition].is_public() {
            return PRIVATE_PLACEHOLDER.to_owned();
        }
        self.unwritten.borrow_mut().insert(definition.clone());
        let paths = self.items.public_paths.get(definition).into_iter().flatten();
        let rank = |path: &&String| (!self.earlier_paths.contains(path.as_str()), path.len());
        paths.min_by_key(rank).cloned().unwrap_or(short)
    }
}

struct RecordWriter<'w> {
    syntax: SignatureFormatter<'w>,
    lines: &'w mut ApiRecord,
}

impl RecordWriter<'_> {
    fn add_fact(&mut self, path: &str, fact: &str) {
        self.lines.insert(format!("{path} {fact}"));
    }

    fn write_item(&mut self, path: &str, item: Item<'_>) {
        let (kind, inner) = item.kind_and_details();
        let generics = self.syntax.format_generics(&inner["generics"]);
        let ty = self.syntax.format_type_after(": ", &inner["type"]);
        let fact = match kind {
            "function" => self.syntax.format_function(inner),
            "struct_field" => format!("field: {}", self.syntax.format_type(inner)),
            _ => {
                let words = [("is_unsafe", "unsafe "), ("is_mutable", "mut ")];
                let words = words.map(|(flag, text)| keyword_if(&inner[flag], text)).concat();
                let bounds =
                    enclose_non_empty(": ", &self.syntax.format_bounds(&inner["bounds"]), "");
                format!("{words}{}{generics}{bounds}{ty}", kind.replace("module", "mod"))
            }
        };
        self.add_fact(path, &fact);
        if inner["header"]["is_const"] == true {
            self.add_fact(path, "is const");
        }
        match kind {
            "struct" | "variant" => self.write_fields(path, item),
            "enum" => self.write_variants(path, item),
            "trait" => self.write_trait_requirements(path, item),
            "macro" => {
                let rules = json_str(inner).split_once('{').unwrap_or_default().1;
                for (rule, _) in rules.split("};").filter_map(|rule| rule.rsplit_once("=>")) {
                    // By convention, a rule that only the macro itself uses begins with `@`.
                    if !rule.trim_start_matches(['(', ' ', '\n']).starts_with('@') {
                        self.add_fact(path, &rule.split_whitespace().collect::<Vec<_>>().join(" "));
                    }
                }
            }
            _ => {}
        }
        // An impl for a type of the same crate belongs to that type. Blanket impls such as
        // `Any` follow from the others.
        for block in
            item.public_items(&inner["impls"]).chain(item.public_items(&inner["implementations"]))
        {
            let owner = &block.kind_and_details().1["for"]["resolved_path"]["id"];
            let is_own =
                *owner == item.json["id"] || item.crate_json["index"][owner.to_string()].is_null();
            if is_own && block.kind_and_details().1["blanket_impl"].is_null() {
                self.write_impl(path, block);
            }
        }
    }

    fn write_members<'j>(&mut self, path: &str, of: Item<'j>, ids: &'j Value) -> Vec<&'j str> {
        of.public_items(ids)
            .for_each(|member| self.write_item(&format!("{path}::{}", member.name()), member));
        of.public_items(ids).map(Item::name).collect()
    }

    fn write_fields(&mut self, path: &str, item: Item<'_>) {
        let (shape, fields) = split_enum_tag(&item.kind_and_details().1["kind"]);
        let ids = fields.get("fields").unwrap_or(fields);
        let mut names = self.write_members(path, item, ids);
        let is_open = fields["has_stripped_fields"] != true && names.len() == json_array(ids).len();
        if is_open && item.is_exhaustive() {
            names.sort_unstable();
            let [open, close] = if shape == "tuple" { ["(", ")"] } else { ["{", "}"] };
            let literal = format!("has only the fields {open}{}{close}", names.join(", "));
            self.add_fact(path, if fields.is_null() { "is a unit" } else { &literal });
        }
    }

    fn write_variants(&mut self, path: &str, item: Item<'_>) {
        let inner = item.kind_and_details().1;
        let names = self.write_members(path, item, &inner["variants"]);
        if item.is_exhaustive() && inner["has_stripped_variants"] != true {
            self.add_fact(path, &format!("has only the variants {}", names.join(", ")));
        }
        for variant in item.public_items(&inner["variants"]) {
            if let Some(value) = variant.kind_and_details().1["discriminant"]["value"].as_str() {
                self.add_fact(&format!("{path}::{}", variant.name()), &format!("= {value}"));
            }
        }
    }

    fn write_trait_requirements(&mut self, path: &str, item: Item<'_>) {
        let inner = item.kind_and_details().1;
        self.write_members(path, item, &inner["items"]);
        let is_required = |member: &Item<'_>| match member.kind_and_details() {
            ("function", function) => function["has_body"] != true,
            ("assoc_const", constant) => constant["value"].is_null(),
            (_, ty) => ty["type"].is_null(),
        };
        let required = item.public_items(&inner["items"]).filter(is_required).map(Item::name);
        let required = Vec::from_iter(required.collect::<BTreeSet<_>>()).join(", ");
        self.add_fact(path, &format!("requires only {{{required}}}"));
        if inner["is_dyn_compatible"] == true {
            self.add_fact(path, "is dyn compatible");
        }
    }

    fn write_impl(&mut self, path: &str, block: Item<'_>) {
        let inner = block.kind_and_details().1;
        if UNSTABLE_TRAITS.contains(&json_str(&inner["trait"]["path"]))
            || inner["is_negative"] == true
        {
            return;
        }
        let generics = self.syntax.format_generics(&inner["generics"]);
        let ty = self.syntax.format_type(&inner["for"]);
        if inner["trait"].is_null() {
            self.syntax.self_type.clone_from(&ty);
            let names = self.write_members(path, block, &inner["items"]);
            self.syntax.self_type.clear();
            for name in names.into_iter().filter(|_| ty != path) {
                self.add_fact(&format!("{path}::{name}"), &format!("in impl{generics} {ty}"));
            }
            return;
        }
        let ty = if ty == path { String::new() } else { format!(" for {ty}") };
        let header = format!("impl{generics} {}{ty}", self.syntax.format_path(&inner["trait"]));
        if header.contains(PRIVATE_PLACEHOLDER) {
            return;
        }
        self.add_fact(path, &header);
        for member in block
            .public_items(&inner["items"])
            .filter(|member| member.kind_and_details().0 == "assoc_type")
        {
            let ty = self.syntax.format_type(&member.kind_and_details().1["type"]);
            self.add_fact(path, &format!("{header} has {} = {ty}", member.name()));
        }
    }
}
