//! The serde deserializer: the type being decoded determines how the next bytes are read.

use crate::error::Problem;
use crate::input::Input;
use crate::shape::{self, Shape};
use serde::de::value::{StrDeserializer, U32Deserializer};
use serde::de::{self, DeserializeSeed, Visitor};
use serde::forward_to_deserialize_any;

/// The names of a type's fields or variants, with their aliases, and without those that it skips.
type Names = &'static [&'static str];

/// Reads a value or a part of one, and stores its shape in the input.
pub(crate) struct Deserializer<'a, 'de> {
    input: &'a mut Input<'de>,
    levels_left: usize,
}

impl<'a, 'de> Deserializer<'a, 'de> {
    #[inline]
    pub(crate) fn new(input: &'a mut Input<'de>) -> Self {
        Self { input, levels_left: crate::MAX_DEPTH }
    }

    #[inline]
    fn one_level_deeper(self) -> Result<Self, Problem> {
        let levels_left = self.levels_left.checked_sub(1).ok_or(Problem::TooDeep)?;
        Ok(Self { levels_left, ..self })
    }

    /// Passes the parts of a compound value to `visit`. In a map, a pair counts as one part. Only
    /// the parts of a struct have `names`.
    #[inline]
    fn read_compound<T>(
        self,
        parts_left: usize,
        names: Names,
        mut shapes: shape::ShapeBuilder,
        visit: impl FnOnce(PartsAccess<'_, 'de>) -> Result<T, Problem>,
    ) -> Result<T, Problem> {
        let Self { input, levels_left } = self.one_level_deeper()?;
        let names = if input.has_names { names } else { &[] };
        let parts = PartsAccess { input, levels_left, parts_left, names, shapes: &mut shapes };
        let value = visit(parts)?;
        input.shape = shapes.shape();
        Ok(value)
    }
}

macro_rules! primitives {
    ($($method:ident => $visit:ident: $shape:ident),* $(,)?) => {$(
        #[inline]
        fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Problem> {
            self.input.shape = Shape::$shape;
            visitor.$visit(self.input.read_primitive()?)
        }
    )*};
}

impl<'de> de::Deserializer<'de> for Deserializer<'_, 'de> {
    type Error = Problem;

    primitives! {
        deserialize_bool => visit_bool: BOOL, deserialize_char => visit_char: CHAR,
        deserialize_f32 => visit_f32: F32, deserialize_f64 => visit_f64: F64,
        deserialize_u8 => visit_u8: U8, deserialize_i8 => visit_i8: I8,
        deserialize_u16 => visit_u16: U16, deserialize_i16 => visit_i16: I16,
        deserialize_u32 => visit_u32: U32, deserialize_i32 => visit_i32: I32,
        deserialize_u64 => visit_u64: U64, deserialize_i64 => visit_i64: I64,
        deserialize_u128 => visit_u128: U128, deserialize_i128 => visit_i128: I128,
    }

    #[inline]
    fn deserialize_str<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Problem> {
        let text = self.input.read_text()?;
        self.input.shape = Shape::TEXT;
        visitor.visit_borrowed_str(text)
    }

    #[inline]
    fn deserialize_string<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Problem> {
        self.deserialize_str(visitor)
    }

    #[inline]
    fn deserialize_bytes<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Problem> {
        let bytes = self.input.read_byte_string()?;
        self.input.shape = Shape::of_bytes(bytes);
        visitor.visit_borrowed_bytes(bytes)
    }

    #[inline]
    fn deserialize_byte_buf<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Problem> {
        self.deserialize_bytes(visitor)
    }

    #[inline]
    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Problem> {
        if !self.input.read_primitive()? {
            self.input.shape = Shape::OPTION;
            return visitor.visit_none();
        }
        let Self { input, levels_left } = self.one_level_deeper()?;
        let value = visitor.visit_some(Deserializer { input, levels_left })?;
        input.shape = Shape::OPTION.wrapping(input.shape);
        Ok(value)
    }

    #[inline]
    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Problem> {
        self.input.shape = Shape::UNIT;
        visitor.visit_unit()
    }

    #[inline]
    fn deserialize_unit_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Problem> {
        self.input.shape = Shape::UNIT;
        visitor.visit_unit()
    }

    #[inline]
    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Problem> {
        visitor.visit_newtype_struct(self.one_level_deeper()?)
    }

    #[inline]
    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Problem> {
        let length = self.input.read_collection_length()?;
        let shapes = shape::ShapeBuilder::of_collection();
        self.read_compound(length, &[], shapes, |parts| visitor.visit_seq(parts))
    }

    #[inline]
    fn deserialize_tuple<V: Visitor<'de>>(
        self,
        length: usize,
        visitor: V,
    ) -> Result<V::Value, Problem> {
        let shapes = shape::ShapeBuilder::of_fields(length);
        self.read_compound(length, &[], shapes, |parts| visitor.visit_seq(parts))
    }

    #[inline]
    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        length: usize,
        visitor: V,
    ) -> Result<V::Value, Problem> {
        self.deserialize_tuple(length, visitor)
    }

    #[inline]
    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Problem> {
        let length = self.input.read_collection_length()?;
        let shapes = shape::ShapeBuilder::of_collection();
        self.read_compound(length, &[], shapes, |parts| visitor.visit_map(parts))
    }

    #[inline]
    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        fields: Names,
        visitor: V,
    ) -> Result<V::Value, Problem> {
        let shapes = shape::ShapeBuilder::of_fields(fields.len());
        self.read_compound(fields.len(), fields, shapes, |parts| visitor.visit_seq(parts))
    }

    #[inline]
    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _name: &'static str,
        variants: Names,
        visitor: V,
    ) -> Result<V::Value, Problem> {
        visitor.visit_enum(EnumAccess { reader: self, variants })
    }

    #[cold]
    fn deserialize_any<V: Visitor<'de>>(self, _visitor: V) -> Result<V::Value, Problem> {
        Err(Problem::NotSelfDescribing)
    }

    forward_to_deserialize_any! { identifier ignored_any }

    #[inline]
    fn is_human_readable(&self) -> bool {
        false
    }
}

/// The elements of a sequence, the fields of a struct, or the pairs of a map.
struct PartsAccess<'a, 'de> {
    input: &'a mut Input<'de>,
    levels_left: usize,
    parts_left: usize,
    /// The names of the fields that are left.
    names: Names,
    shapes: &'a mut shape::ShapeBuilder,
}

impl<'de> PartsAccess<'_, 'de> {
    #[inline]
    fn read_part<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Problem> {
        seed.deserialize(Deserializer { input: self.input, levels_left: self.levels_left })
    }

    #[inline]
    fn read_next_part<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Problem> {
        let Some(left) = self.parts_left.checked_sub(1) else { return Ok(None) };
        self.parts_left = left;
        self.read_part(seed).map(Some)
    }
}

impl<'de> de::SeqAccess<'de> for PartsAccess<'_, 'de> {
    type Error = Problem;

    #[inline]
    fn next_element_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Problem> {
        let element = self.read_next_part(seed)?;
        if element.is_some() {
            if let [name, others @ ..] = self.names {
                self.shapes.add(Shape::of_name(name));
                self.names = others;
            }
            self.shapes.add(self.input.shape);
        }
        Ok(element)
    }

    #[inline]
    fn size_hint(&self) -> Option<usize> {
        Some(self.parts_left)
    }
}

impl<'de> de::MapAccess<'de> for PartsAccess<'_, 'de> {
    type Error = Problem;

    #[inline]
    fn next_key_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, Problem> {
        let key = self.read_next_part(seed)?;
        self.shapes.add_key(self.input.shape);
        Ok(key)
    }

    #[inline]
    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Problem> {
        let value = self.read_part(seed)?;
        self.shapes.add_value(self.input.shape);
        Ok(value)
    }

    #[inline]
    fn size_hint(&self) -> Option<usize> {
        Some(self.parts_left)
    }
}

struct EnumAccess<'a, 'de> {
    reader: Deserializer<'a, 'de>,
    variants: Names,
}

impl<'a, 'de> de::EnumAccess<'de> for EnumAccess<'a, 'de> {
    type Error = Problem;
    type Variant = Deserializer<'a, 'de>;

    /// Leaves the start of the variant's shape in the input.
    #[inline]
    fn variant_seed<S: DeserializeSeed<'de>>(
        self,
        seed: S,
    ) -> Result<(S::Value, Self::Variant), Problem> {
        let input = &mut *self.reader.input;
        let index = input.read_primitive()?;
        let variant = if input.has_names {
            // An alias has a place among the names, but no number. So the type chooses its variant
            // by the same name that the fingerprint checks.
            let name = name_of_variant(self.variants, index)?;
            input.shape = Shape::of_variant(name);
            seed.deserialize(StrDeserializer::<Problem>::new(name))
        } else {
            input.shape = Shape::VARIANT;
            seed.deserialize(U32Deserializer::<Problem>::new(index))
        };
        Ok((variant?, self.reader))
    }
}

/// Refuses a name that an earlier variant has too, because the type would choose that one.
#[inline]
fn name_of_variant(variants: Names, index: u32) -> Result<&'static str, Problem> {
    match variants.split_at_checked(index as usize) {
        Some((earlier, [name, ..])) if !earlier.contains(name) => Ok(name),
        _ => Err(Problem::ForeignType),
    }
}

impl<'de> de::VariantAccess<'de> for Deserializer<'_, 'de> {
    type Error = Problem;

    #[inline]
    fn unit_variant(self) -> Result<(), Problem> {
        Ok(())
    }

    #[inline]
    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Problem> {
        let Self { input, levels_left } = self.one_level_deeper()?;
        let variant = input.shape;
        let value = seed.deserialize(Deserializer { input, levels_left })?;
        input.shape = variant.wrapping(input.shape);
        Ok(value)
    }

    #[inline]
    fn tuple_variant<V: Visitor<'de>>(
        self,
        length: usize,
        visitor: V,
    ) -> Result<V::Value, Problem> {
        let shapes = shape::ShapeBuilder::of_variant(self.input.shape, length);
        self.read_compound(length, &[], shapes, |parts| visitor.visit_seq(parts))
    }

    #[inline]
    fn struct_variant<V: Visitor<'de>>(
        self,
        fields: Names,
        visitor: V,
    ) -> Result<V::Value, Problem> {
        let shapes = shape::ShapeBuilder::of_variant(self.input.shape, fields.len());
        self.read_compound(fields.len(), fields, shapes, |parts| visitor.visit_seq(parts))
    }
}
