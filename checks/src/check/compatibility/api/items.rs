//! Finds the public items in rustdoc's JSON, and the paths by which programs name them.

use crate::check::compatibility::{json_array, json_str};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// An item, with the JSON of the crate that its ids refer to.
#[derive(Clone, Copy)]
pub struct Item<'j> {
    pub crate_json: &'j Value,
    pub json: &'j Value,
}

impl<'j> Item<'j> {
    /// Returns the kind of the item, such as `struct`, and the details.
    pub fn kind_and_details(self) -> (&'j str, &'j Value) {
        split_enum_tag(&self.json["inner"])
    }

    pub fn name(self) -> &'j str {
        json_str(&self.json["name"])
    }

    /// Returns an item of the same crate, unless it is private or hidden.
    pub fn public_item(self, id: &Value) -> Option<Item<'j>> {
        let item = Item {
            crate_json: self.crate_json,
            json: self.crate_json["index"].get(id.to_string())?,
        };
        item.is_public().then_some(item)
    }

    /// Whether the item has `pub`, or belongs to a kind that needs none, such as a variant.
    pub fn is_public(self) -> bool {
        ["public", "default"].contains(&json_str(&self.json["visibility"]))
    }

    pub fn public_items(self, ids: &'j Value) -> impl Iterator<Item = Item<'j>> {
        json_array(ids).iter().filter_map(move |id| self.public_item(id))
    }

    pub fn is_exhaustive(self) -> bool {
        !self.json["attrs"].to_string().contains("#[non_exhaustive]")
    }
}

/// The kind of an item and the path of its definition, which may lead through private modules.
pub type Definition = (String, String);

pub fn definition(of: &Value, id: &Value) -> Option<Definition> {
    let summary = of["paths"].get(id.to_string())?;
    let path: Vec<&str> = json_array(&summary["path"]).iter().map(json_str).collect();
    Some((json_str(&summary["kind"]).to_owned(), path.join("::")))
}

#[derive(Default)]
pub struct ItemIndex<'j> {
    /// The items of all documented crates.
    pub by_definition: BTreeMap<Definition, Item<'j>>,
    /// The public paths of each item. The item may belong to a crate that is not documented.
    pub public_paths: BTreeMap<Definition, BTreeSet<String>>,
}

impl<'j> ItemIndex<'j> {
    pub fn new(crates: &'j BTreeMap<String, Value>) -> ItemIndex<'j> {
        let mut items = ItemIndex::default();
        for crate_json in crates.values() {
            for json in crate_json["index"].as_object().into_iter().flat_map(|index| index.values())
            {
                items.by_definition.extend(
                    definition(crate_json, &json["id"]).zip(Some(Item { crate_json, json })),
                );
            }
        }
        for (name, crate_json) in crates {
            items.add_path(name, Item { crate_json, json: &Value::Null }, &crate_json["root"], &[]);
        }
        items
    }

    /// Adds a path of an item. `around` has the modules on that path, which may contain themselves.
    fn add_path(&mut self, path: &str, near: Item<'j>, id: &Value, around: &[&Value]) {
        let Some(definition) = definition(near.crate_json, id) else { return };
        let item = self.by_definition.get(&definition).copied();
        self.public_paths.entry(definition).or_default().insert(path.to_owned());
        if let Some(module) = item.filter(|item| item.kind_and_details().0 == "module") {
            self.add_contents(path, module, around);
        }
    }

    fn add_contents(&mut self, path: &str, module: Item<'j>, around: &[&Value]) {
        if around.iter().any(|outer| std::ptr::eq(*outer, module.json)) {
            return;
        }
        let around = [around, &[module.json]].concat();
        let (kind, inner) = module.kind_and_details();
        for item in module.public_items(&inner[if kind == "enum" { "variants" } else { "items" }]) {
            match item.kind_and_details() {
                ("use", import) if import["is_glob"] == true => {
                    let source = definition(item.crate_json, &import["id"]);
                    match source.and_then(|source| self.by_definition.get(&source).copied()) {
                        Some(source) => self.add_contents(path, source, &around),
                        None => self.add_path(&format!("{path}::*"), item, &import["id"], &around),
                    }
                }
                ("use", import) => {
                    let path = format!("{path}::{}", json_str(&import["name"]));
                    self.add_path(&path, item, &import["id"], &around);
                }
                _ => self.add_path(
                    &format!("{path}::{}", item.name()),
                    item,
                    &item.json["id"],
                    &around,
                ),
            }
        }
    }
}

/// Returns the name and the content of a value of an enum, as serde writes it.
pub fn split_enum_tag(value: &Value) -> (&str, &Value) {
    let first = value.as_object().and_then(|object| object.iter().next());
    first.map_or((json_str(value), &Value::Null), |(tag, content)| (tag, content))
}
