//! Describes a request or a reply in one short line, for the report, the log and the picture.
//!
//! The line looks like the output of `Debug`, but needs only `Serialize`, which every message has.
//! The work does not depend on the size of the message: what does not fit is not visited.

use serde::Serialize;
use serde::ser::{self, Serializer};
use std::fmt::{self, Debug, Write};

/// No value begins after this many bytes of the line.
const LINE_BYTES: usize = 160;

/// A collection is cut after this many bytes, so that the fields after it still fit.
const COLLECTION_BYTES: usize = 32;

/// A string or a name is cut after this many characters.
const STRING_CHARACTERS: usize = 32;

/// A newtype adds nothing to the line, so the line's length alone does not limit the depth.
const MAX_DEPTH: usize = 16;

/// Returns the line of a message. Returns `None` if its `Serialize` fails, panics or has to wait.
/// The run is the same as without this call.
pub(crate) fn describe<T: Serialize>(message: &T) -> Option<String> {
    let print = || {
        let mut printer = Printer { line: String::new(), end: LINE_BYTES, depth: 0 };
        message.serialize(&mut printer).ok().map(|()| printer.line)
    };
    labrt::watch::look(print).0.ok().flatten()
}

struct Printer {
    line: String,
    /// No value begins after this position.
    end: usize,
    depth: usize,
}

/// The fields or the elements between two brackets.
struct Items<'p> {
    printer: &'p mut Printer,
    closing: &'static str,
    /// The printer's `end` outside the brackets.
    outer_end: usize,
    /// The length of a collection, if it is known.
    length: Option<usize>,
    is_empty: bool,
    is_cut: bool,
}

impl Printer {
    fn debug(&mut self, value: &dyn Debug) -> fmt::Result {
        write!(self.line, "{value:?}")
    }

    fn name(&mut self, name: &str) {
        self.line.extend(name.chars().take(STRING_CHARACTERS).flat_map(char::escape_debug));
    }

    fn nested<T: Serialize + ?Sized>(&mut self, value: &T) -> fmt::Result {
        if self.depth == MAX_DEPTH {
            return self.line.write_str("..");
        }
        self.depth += 1;
        let result = value.serialize(&mut *self);
        self.depth -= 1;
        result
    }

    fn open(&mut self, name: &str, opening: &str, closing: &'static str) -> Items<'_> {
        self.name(name);
        self.line += if name.is_empty() { opening.trim_start() } else { opening };
        let outer_end = self.end;
        Items { printer: self, closing, outer_end, length: None, is_empty: true, is_cut: false }
    }

    fn open_collection(&mut self, brackets: [&'static str; 2], length: Option<usize>) -> Items<'_> {
        let items = self.open("", brackets[0], brackets[1]);
        items.printer.end = items.outer_end.min(items.printer.line.len() + COLLECTION_BYTES);
        Items { length, ..items }
    }

    /// Inside a message, the name of a field says more than the name of its type.
    fn type_name(&self, name: &'static str) -> &'static str {
        if self.depth == 0 { name } else { "" }
    }
}

impl Items<'_> {
    /// Begins the next item. Returns whether there is room for it.
    fn begin(&mut self) -> bool {
        if self.is_cut {
            return false;
        }
        let Printer { line, end, .. } = &mut *self.printer;
        self.is_cut = line.len() > *end;
        if !self.is_empty {
            line.push_str(", ");
        }
        self.is_empty = false;
        !self.is_cut
    }

    fn element<T: Serialize + ?Sized>(&mut self, value: &T) -> fmt::Result {
        if self.begin() { self.printer.nested(value) } else { Ok(()) }
    }

    fn field<T: Serialize + ?Sized>(&mut self, name: &str, value: &T) -> fmt::Result {
        if self.begin() {
            self.printer.name(name);
        }
        self.value(value)
    }

    /// Adds the value after a name or a key.
    fn value<T: Serialize + ?Sized>(&mut self, value: &T) -> fmt::Result {
        if self.is_cut {
            return Ok(());
        }
        self.printer.line += ": ";
        self.printer.nested(value)
    }

    fn close(self) -> fmt::Result {
        let Printer { line, end, .. } = self.printer;
        *end = self.outer_end;
        match self.length {
            Some(length) if self.is_cut => write!(line, ".. {length} in all")?,
            None if self.is_cut => line.push_str(".."),
            _ => {}
        }
        line.write_str(if self.is_empty { self.closing.trim_start() } else { self.closing })
    }
}

fn exact_length(items: &impl Iterator) -> Option<usize> {
    let (least, most) = items.size_hint();
    most.filter(|most| *most == least)
}

macro_rules! plain_values {
    ($($method:ident: $type:ty),*) => {$(
        fn $method(self, value: $type) -> fmt::Result {
            self.debug(&value)
        }
    )*};
}

impl<'p> Serializer for &'p mut Printer {
    type Ok = ();
    type Error = fmt::Error;
    type SerializeSeq = Items<'p>;
    type SerializeTuple = Items<'p>;
    type SerializeTupleStruct = Items<'p>;
    type SerializeTupleVariant = Items<'p>;
    type SerializeMap = Items<'p>;
    type SerializeStruct = Items<'p>;
    type SerializeStructVariant = Items<'p>;

    plain_values!(serialize_bool: bool, serialize_char: char);
    plain_values!(serialize_f32: f32, serialize_f64: f64);
    plain_values!(serialize_i128: i128, serialize_u128: u128);
    plain_values!(serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64);
    plain_values!(serialize_u8: u8, serialize_u16: u16, serialize_u32: u32, serialize_u64: u64);

    fn serialize_str(self, value: &str) -> fmt::Result {
        let Some((cut, _)) = value.char_indices().nth(STRING_CHARACTERS) else {
            return self.debug(&value);
        };
        write!(self.line, "{:?}.. ({} bytes)", &value[..cut], value.len())
    }

    fn serialize_bytes(self, value: &[u8]) -> fmt::Result {
        self.collect_seq(value)
    }

    fn serialize_none(self) -> fmt::Result {
        self.line.write_str("None")
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> fmt::Result {
        self.serialize_newtype_variant("Option", 1, "Some", value)
    }

    fn serialize_unit(self) -> fmt::Result {
        self.line.write_str("()")
    }

    fn serialize_unit_struct(self, name: &'static str) -> fmt::Result {
        self.name(name);
        Ok(())
    }

    fn serialize_unit_variant(self, _: &str, _: u32, variant: &'static str) -> fmt::Result {
        self.serialize_unit_struct(variant)
    }

    fn serialize_newtype_struct<T>(self, name: &'static str, value: &T) -> fmt::Result
    where
        T: Serialize + ?Sized,
    {
        match self.type_name(name) {
            "" => self.nested(value),
            name => self.serialize_newtype_variant(name, 0, name, value),
        }
    }

    fn serialize_newtype_variant<T>(self, _: &str, _: u32, variant: &str, value: &T) -> fmt::Result
    where
        T: Serialize + ?Sized,
    {
        let mut items = self.open(variant, "(", ")");
        items.element(value)?;
        items.close()
    }

    fn serialize_seq(self, length: Option<usize>) -> Result<Items<'p>, fmt::Error> {
        Ok(self.open_collection(["[", "]"], length))
    }

    fn serialize_tuple(self, _: usize) -> Result<Items<'p>, fmt::Error> {
        Ok(self.open("", "(", ")"))
    }

    fn serialize_tuple_struct(self, name: &'static str, _: usize) -> Result<Items<'p>, fmt::Error> {
        Ok(self.open(self.type_name(name), "(", ")"))
    }

    fn serialize_tuple_variant(
        self,
        _: &str,
        _: u32,
        variant: &str,
        _: usize,
    ) -> Result<Items<'p>, fmt::Error> {
        Ok(self.open(variant, "(", ")"))
    }

    fn serialize_map(self, length: Option<usize>) -> Result<Items<'p>, fmt::Error> {
        Ok(self.open_collection(["{", "}"], length))
    }

    fn serialize_struct(self, name: &'static str, _: usize) -> Result<Items<'p>, fmt::Error> {
        Ok(self.open(self.type_name(name), " { ", " }"))
    }

    fn serialize_struct_variant(
        self,
        _: &str,
        _: u32,
        variant: &str,
        _: usize,
    ) -> Result<Items<'p>, fmt::Error> {
        Ok(self.open(variant, " { ", " }"))
    }

    fn collect_seq<I: IntoIterator<Item: Serialize>>(self, elements: I) -> fmt::Result {
        let mut elements = elements.into_iter();
        let mut items = self.serialize_seq(exact_length(&elements))?;
        while !items.is_cut
            && let Some(element) = elements.next()
        {
            items.element(&element)?;
        }
        items.close()
    }

    fn collect_map<K, V, I>(self, entries: I) -> fmt::Result
    where
        K: Serialize,
        V: Serialize,
        I: IntoIterator<Item = (K, V)>,
    {
        let mut entries = entries.into_iter();
        let mut items = self.serialize_map(exact_length(&entries))?;
        while !items.is_cut
            && let Some((key, value)) = entries.next()
        {
            items.element(&key)?;
            items.value(&value)?;
        }
        items.close()
    }

    /// Answers as `labgob` does, so that a message's code does what it does when it is sent.
    fn is_human_readable(&self) -> bool {
        false
    }
}

/// Implements one of serde's traits for the parts of a value, with the methods of [`Items`].
macro_rules! items {
    ($trait:ident: $($method:ident($($name:ident)?) => $ours:ident),*) => {
        impl ser::$trait for Items<'_> {
            type Ok = ();
            type Error = fmt::Error;

            $(fn $method<T>(&mut self, $($name: &'static str,)? value: &T) -> fmt::Result
            where
                T: Serialize + ?Sized,
            {
                self.$ours($($name,)? value)
            })*

            fn end(self) -> fmt::Result {
                self.close()
            }
        }
    };
}

items!(SerializeSeq: serialize_element() => element);
items!(SerializeTuple: serialize_element() => element);
items!(SerializeTupleStruct: serialize_field() => element);
items!(SerializeTupleVariant: serialize_field() => element);
items!(SerializeMap: serialize_key() => element, serialize_value() => value);
items!(SerializeStruct: serialize_field(name) => field);
items!(SerializeStructVariant: serialize_field(name) => field);

#[cfg(test)]
mod tests;
