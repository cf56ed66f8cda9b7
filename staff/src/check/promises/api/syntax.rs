//! Writes the types and signatures of rustdoc's JSON as Rust, without the names of arguments.

use super::items::{Definition, definition, tagged};
use crate::check::promises::{list, text};
use serde_json::Value;

pub struct Syntax<'s> {
    /// The JSON of the crate that the ids refer to.
    pub of: &'s Value,
    pub name: &'s dyn Fn(&Definition) -> String,
    /// The type that is written as `Self`.
    pub this: String,
}

impl Syntax<'_> {
    pub fn function(&self, function: &Value) -> String {
        let (header, signature) = (&function["header"], &function["sig"]);
        let abi = tagged(&header["abi"]).0;
        let abi = if abi == "Rust" { String::new() } else { format!("extern {abi} ") };
        let before = [word(&header["is_async"], "async "), word(&header["is_unsafe"], "unsafe ")];
        let input = |input: &Value| {
            format!("{}{}", if input[0] == "self" { "self: " } else { "" }, self.ty(&input[1]))
        };
        let inputs = joined(&signature["inputs"], ", ", input);
        let generics = self.generics(&function["generics"]);
        let output = self.after(" -> ", &signature["output"]);
        format!("{}{abi}fn{generics}({inputs}){output}", before.concat())
    }

    /// Writes the parameters and then their bounds, whether or not these are in a `where` clause.
    pub fn generics(&self, generics: &Value) -> String {
        let (mut names, mut bounds) = (Vec::new(), Vec::new());
        let mut bound = |what: &str, by: &Value| {
            bounds.extend(list(by).iter().map(|by| format!("{what}: {}", self.bound(by))));
        };
        for parameter in list(&generics["params"]) {
            let (name, (_, details)) = (text(&parameter["name"]), tagged(&parameter["kind"]));
            if details["is_synthetic"] != true {
                let default = self.after(" = ", &details["default"]);
                names.push(format!("{name}{}{default}", self.after(": ", &details["type"])));
                bound(name, &details["bounds"]);
                bound(name, &details["outlives"]);
            }
        }
        for (_, predicate) in list(&generics["where_predicates"]).iter().map(tagged) {
            bound(&self.after("", &predicate["type"]), &predicate["bounds"]);
            bound(text(&predicate["lifetime"]), &predicate["outlives"]);
        }
        bounds.sort();
        let bounds = enclosed(" where ", &bounds.join(", "), "");
        enclosed("<", &(names.join(", ") + &bounds), ">")
    }

    pub fn bounds(&self, bounds: &Value) -> String {
        let mut bounds: Vec<String> = list(bounds).iter().map(|bound| self.bound(bound)).collect();
        bounds.sort();
        bounds.join(" + ")
    }

    fn bound(&self, bound: &Value) -> String {
        match tagged(bound) {
            ("trait_bound", bound) => {
                let maybe = if bound["modifier"] == "maybe" { "?" } else { "" };
                format!("{maybe}{}", self.path(&bound["trait"]))
            }
            ("outlives", lifetime) => text(lifetime).to_owned(),
            ("use", captured) => {
                format!("use<{}>", joined(captured, ", ", |it| text(tagged(it).1).to_owned()))
            }
            (lifetime, _) => lifetime.to_owned(),
        }
    }

    /// Writes a type after a prefix, or nothing if there is no type.
    pub fn after(&self, prefix: &str, ty: &Value) -> String {
        if ty.is_null() { String::new() } else { format!("{prefix}{}", self.ty(ty)) }
    }

    pub fn ty(&self, ty: &Value) -> String {
        match tagged(ty) {
            ("resolved_path", path) => {
                let path = self.path(path);
                if path == self.this { String::from("Self") } else { path }
            }
            ("generic" | "primitive" | "lifetime", name) => text(name).to_owned(),
            ("type", ty) => self.ty(ty),
            ("tuple", types) => format!("({})", joined(types, "", |ty| self.ty(ty) + ",")),
            ("slice", ty) => format!("[{}]", self.ty(ty)),
            ("array", array) => format!("[{}; {}]", self.ty(&array["type"]), text(&array["len"])),
            ("function_pointer", function) => self.function(function),
            ("impl_trait", bounds) => format!("impl {}", self.bounds(bounds)),
            ("dyn_trait", object) => {
                let traits = joined(&object["traits"], " + ", |it| self.path(&it["trait"]));
                format!("dyn {traits}{}", enclosed(" + ", text(&object["lifetime"]), ""))
            }
            (kind @ ("borrowed_ref" | "raw_pointer"), to) => {
                let sign = if kind == "raw_pointer" { "*" } else { "&" };
                let lifetime = enclosed("", &text(&to["lifetime"]).replace("'_", ""), " ");
                let mutable = word(&to["is_mutable"], "mut ");
                format!("{sign}{lifetime}{mutable}{}", self.ty(&to["type"]))
            }
            ("qualified_path", path) => {
                let (name, arguments) = (text(&path["name"]), self.arguments(&path["args"]));
                let (ty, of) = (self.ty(&path["self_type"]), self.path(&path["trait"]));
                format!("<{ty} as {of}>::{name}{arguments}")
            }
            // Constants and rare types keep their JSON, so that a change is still noticed.
            _ => ty.to_string(),
        }
    }

    pub fn path(&self, path: &Value) -> String {
        let name = definition(self.of, &path["id"]).map(|definition| (self.name)(&definition));
        let written = || text(&path["path"]).rsplit("::").next().unwrap_or_default().to_owned();
        name.unwrap_or_else(written) + &self.arguments(&path["args"])
    }

    fn arguments(&self, arguments: &Value) -> String {
        let (kind, all) = tagged(arguments);
        if kind == "parenthesized" {
            let inputs = joined(&all["inputs"], ", ", |ty| self.ty(ty));
            return format!("({inputs}){}", self.after(" -> ", &all["output"]));
        }
        let constraints = list(&all["constraints"]).iter().map(|constraint| {
            let name = text(&constraint["name"]);
            match tagged(&constraint["binding"]) {
                ("equality", ty) => format!("{name} = {}", self.ty(ty)),
                (_, bounds) => format!("{name}: {}", self.bounds(bounds)),
            }
        });
        let types = list(&all["args"]).iter().map(|ty| self.ty(ty)).filter(|ty| ty != "'_");
        enclosed("<", &types.chain(constraints).collect::<Vec<_>>().join(", "), ">")
    }
}

/// Returns the word if the flag is set.
pub fn word(flag: &Value, word: &'static str) -> &'static str {
    if *flag == true { word } else { "" }
}

/// Puts a text between two others, unless it is empty.
pub fn enclosed(before: &str, text: &str, after: &str) -> String {
    if text.is_empty() { String::new() } else { format!("{before}{text}{after}") }
}

fn joined(values: &Value, between: &str, write: impl Fn(&Value) -> String) -> String {
    list(values).iter().map(write).collect::<Vec<_>>().join(between)
}
