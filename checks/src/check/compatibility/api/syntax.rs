//! Writes the types and signatures of rustdoc's JSON as Rust, without the names of arguments.

use super::items::{Definition, definition, split_enum_tag};
use crate::check::compatibility::{json_array, json_str};
use serde_json::Value;

pub struct SignatureFormatter<'s> {
    /// The JSON of the crate that the ids refer to.
    pub crate_json: &'s Value,
    pub name_of: &'s dyn Fn(&Definition) -> String,
    /// The type that is written as `Self`.
    pub self_type: String,
}

impl SignatureFormatter<'_> {
    pub fn format_function(&self, function: &Value) -> String {
        let (header, signature) = (&function["header"], &function["sig"]);
        let abi = split_enum_tag(&header["abi"]).0;
        let abi = if abi == "Rust" { String::new() } else { format!("extern {abi} ") };
        let before = [
            keyword_if(&header["is_async"], "async "),
            keyword_if(&header["is_unsafe"], "unsafe "),
        ];
        let input = |input: &Value| {
            format!(
                "{}{}",
                if input[0] == "self" { "self: " } else { "" },
                self.format_type(&input[1])
            )
        };
        let inputs = join_formatted(&signature["inputs"], ", ", input);
        let generics = self.format_generics(&function["generics"]);
        let output = self.format_type_after(" -> ", &signature["output"]);
        format!("{}{abi}fn{generics}({inputs}){output}", before.concat())
    }

    /// Writes the parameters and then their bounds, whether or not these are in a `where` clause.
    pub fn format_generics(&self, generics: &Value) -> String {
        let (mut names, mut bounds) = (Vec::new(), Vec::new());
        let mut bound = |what: &str, by: &Value| {
            bounds.extend(
                json_array(by).iter().map(|by| format!("{what}: {}", self.format_bound(by))),
            );
        };
        for parameter in json_array(&generics["params"]) {
            let (name, (_, details)) =
                (json_str(&parameter["name"]), split_enum_tag(&parameter["kind"]));
            if details["is_synthetic"] != true {
                let default = self.format_type_after(" = ", &details["default"]);
                names.push(format!(
                    "{name}{}{default}",
                    self.format_type_after(": ", &details["type"])
                ));
                bound(name, &details["bounds"]);
                bound(name, &details["outlives"]);
            }
        }
        for (_, predicate) in json_array(&generics["where_predicates"]).iter().map(split_enum_tag) {
            bound(&self.format_type_after("", &predicate["type"]), &predicate["bounds"]);
            bound(json_str(&predicate["lifetime"]), &predicate["outlives"]);
        }
        bounds.sort();
        let bounds = enclose_non_empty(" where ", &bounds.join(", "), "");
        enclose_non_empty("<", &(names.join(", ") + &bounds), ">")
    }

    pub fn format_bounds(&self, bounds: &Value) -> String {
        let mut bounds: Vec<String> =
            json_array(bounds).iter().map(|bound| self.format_bound(bound)).collect();
        bounds.sort();
        bounds.join(" + ")
    }

    fn format_bound(&self, bound: &Value) -> String {
        match split_enum_tag(bound) {
            ("trait_bound", bound) => {
                let maybe = if bound["modifier"] == "maybe" { "?" } else { "" };
                format!("{maybe}{}", self.format_path(&bound["trait"]))
            }
            ("outlives", lifetime) => json_str(lifetime).to_owned(),
            ("use", captured) => {
                format!(
                    "use<{}>",
                    join_formatted(captured, ", ", |it| json_str(split_enum_tag(it).1).to_owned())
                )
            }
            (lifetime, _) => lifetime.to_owned(),
        }
    }

    /// Writes a type after a prefix, or nothing if there is no type.
    pub fn format_type_after(&self, prefix: &str, ty: &Value) -> String {
        if ty.is_null() { String::new() } else { format!("{prefix}{}", self.format_type(ty)) }
    }

    pub fn format_type(&self, ty: &Value) -> String {
        match split_enum_tag(ty) {
            ("resolved_path", path) => {
                let path = self.format_path(path);
                if path == self.self_type { String::from("Self") } else { path }
            }
            ("generic" | "primitive" | "lifetime", name) => json_str(name).to_owned(),
            ("type", ty) => self.format_type(ty),
            ("tuple", types) => {
                format!("({})", join_formatted(types, "", |ty| self.format_type(ty) + ","))
            }
            ("slice", ty) => format!("[{}]", self.format_type(ty)),
            ("array", array) => {
                format!("[{}; {}]", self.format_type(&array["type"]), json_str(&array["len"]))
            }
            ("function_pointer", function) => self.format_function(function),
            ("impl_trait", bounds) => format!("impl {}", self.format_bounds(bounds)),
            ("dyn_trait", object) => {
                let traits =
                    join_formatted(&object["traits"], " + ", |it| self.format_path(&it["trait"]));
                format!(
                    "dyn {traits}{}",
                    enclose_non_empty(" + ", json_str(&object["lifetime"]), "")
                )
            }
            (kind @ ("borrowed_ref" | "raw_pointer"), to) => {
                let sign = if kind == "raw_pointer" { "*" } else { "&" };
                let lifetime =
                    enclose_non_empty("", &json_str(&to["lifetime"]).replace("'_", ""), " ");
                let mutable = keyword_if(&to["is_mutable"], "mut ");
                format!("{sign}{lifetime}{mutable}{}", self.format_type(&to["type"]))
            }
            ("qualified_path", path) => {
                let (name, arguments) =
                    (json_str(&path["name"]), self.format_arguments(&path["args"]));
                let (ty, of) =
                    (self.format_type(&path["self_type"]), self.format_path(&path["trait"]));
                format!("<{ty} as {of}>::{name}{arguments}")
            }
            // Constants and rare types keep their JSON, so that a change is still noticed.
            _ => ty.to_string(),
        }
    }

    pub fn format_path(&self, path: &Value) -> String {
        let name =
            definition(self.crate_json, &path["id"]).map(|definition| (self.name_of)(&definition));
        let written = || json_str(&path["path"]).rsplit("::").next().unwrap_or_default().to_owned();
        name.unwrap_or_else(written) + &self.format_arguments(&path["args"])
    }

    fn format_arguments(&self, arguments: &Value) -> String {
        let (kind, all) = split_enum_tag(arguments);
        if kind == "parenthesized" {
            let inputs = join_formatted(&all["inputs"], ", ", |ty| self.format_type(ty));
            return format!("({inputs}){}", self.format_type_after(" -> ", &all["output"]));
        }
        let constraints = json_array(&all["constraints"]).iter().map(|constraint| {
            let name = json_str(&constraint["name"]);
            match split_enum_tag(&constraint["binding"]) {
                ("equality", ty) => format!("{name} = {}", self.format_type(ty)),
                (_, bounds) => format!("{name}: {}", self.format_bounds(bounds)),
            }
        });
        let types =
            json_array(&all["args"]).iter().map(|ty| self.format_type(ty)).filter(|ty| ty != "'_");
        enclose_non_empty("<", &types.chain(constraints).collect::<Vec<_>>().join(", "), ">")
    }
}

/// Returns the word if the flag is set.
pub fn keyword_if(flag: &Value, word: &'static str) -> &'static str {
    if *flag == true { word } else { "" }
}

/// Puts a text between two others, unless it is empty.
pub fn enclose_non_empty(before: &str, text: &str, after: &str) -> String {
    if text.is_empty() { String::new() } else { format!("{before}{text}{after}") }
}

fn join_formatted(values: &Value, between: &str, write: impl Fn(&Value) -> String) -> String {
    json_array(values).iter().map(write).collect::<Vec<_>>().join(between)
}
