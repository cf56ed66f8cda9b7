//! Finds the public items in rustdoc's JSON, and the paths by which programs name them.

use crate::check::promises::{list, text};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// An item, with the JSON of the crate that its ids refer to.
#[derive(Clone, Copy)]
pub struct Item<'j> {
    pub of: &'j Value,
    pub json: &'j Value,
}

impl<'j> Item<'j> {
    /// Returns the kind of the item, such as `struct`, and the details.
    pub fn inner(self) -> (&'j str, &'j Value) {
        tagged(&self.json["inner"])
    }

    pub fn name(self) -> &'j str {
        text(&self.json["name"])
    }

    /// Returns an item of the same crate, unless it is private or hidden.
    pub fn get(self, id: &Value) -> Option<Item<'j>> {
        let item = Item { of: self.of, json: self.of["index"].get(id.to_string())? };
        item.is_public().then_some(item)
    }

    /// Whether the item has `pub`, or belongs to a kind that needs none, such as a variant.
    pub fn is_public(self) -> bool {
        ["public", "default"].contains(&text(&self.json["visibility"]))
    }

    pub fn all(self, ids: &'j Value) -> impl Iterator<Item = Item<'j>> {
        list(ids).iter().filter_map(move |id| self.get(id))
    }

    pub fn is_exhaustive(self) -> bool {
        !self.json["attrs"].to_string().contains("#[non_exhaustive]")
    }
}

/// The kind of an item and the path of its definition, which may lead through private modules.
pub type Definition = (String, String);

pub fn definition(of: &Value, id: &Value) -> Option<Definition> {
    let summary = of["paths"].get(id.to_string())?;
    let path: Vec<&str> = list(&summary["path"]).iter().map(text).collect();
    Some((text(&summary["kind"]).to_owned(), path.join("::")))
}

#[derive(Default)]
pub struct Items<'j> {
    /// The items of all documented crates.
    pub defined: BTreeMap<Definition, Item<'j>>,
    /// The public paths of each item. The item may belong to a crate that is not documented.
    pub paths: BTreeMap<Definition, BTreeSet<String>>,
}

impl<'j> Items<'j> {
    pub fn new(crates: &'j BTreeMap<String, Value>) -> Items<'j> {
        let mut items = Items::default();
        for of in crates.values() {
            for json in of["index"].as_object().into_iter().flat_map(|index| index.values()) {
                items.defined.extend(definition(of, &json["id"]).zip(Some(Item { of, json })));
            }
        }
        for (name, of) in crates {
            items.add(name, Item { of, json: &Value::Null }, &of["root"], &[]);
        }
        items
    }

    /// Adds a path of an item. `around` has the modules on that path, which may contain themselves.
    fn add(&mut self, path: &str, near: Item<'j>, id: &Value, around: &[&Value]) {
        let Some(definition) = definition(near.of, id) else { return };
        let item = self.defined.get(&definition).copied();
        self.paths.entry(definition).or_default().insert(path.to_owned());
        if let Some(module) = item.filter(|item| item.inner().0 == "module") {
            self.add_contents(path, module, around);
        }
    }

    fn add_contents(&mut self, path: &str, module: Item<'j>, around: &[&Value]) {
        if around.iter().any(|outer| std::ptr::eq(*outer, module.json)) {
            return;
        }
        let around = [around, &[module.json]].concat();
        let (kind, inner) = module.inner();
        for item in module.all(&inner[if kind == "enum" { "variants" } else { "items" }]) {
            match item.inner() {
                ("use", import) if import["is_glob"] == true => {
                    let source = definition(item.of, &import["id"]);
                    match source.and_then(|source| self.defined.get(&source).copied()) {
                        Some(source) => self.add_contents(path, source, &around),
                        None => self.add(&format!("{path}::*"), item, &import["id"], &around),
                    }
                }
                ("use", import) => {
                    let path = format!("{path}::{}", text(&import["name"]));
                    self.add(&path, item, &import["id"], &around);
                }
                _ => self.add(&format!("{path}::{}", item.name()), item, &item.json["id"], &around),
            }
        }
    }
}

/// Returns the name and the content of a value of an enum, as serde writes it.
pub fn tagged(value: &Value) -> (&str, &Value) {
    let first = value.as_object().and_then(|object| object.iter().next());
    first.map_or((text(value), &Value::Null), |(tag, content)| (tag, content))
}
