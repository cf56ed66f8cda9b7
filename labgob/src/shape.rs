//! The shape of a value: the kinds of its parts, and the names of its fields and variants, but not
//! of its types. The serializer and the deserializer each compute it while they traverse the value.
//!
//! **Shapes are equal if the bytes mean the same.** A reference, a `Box` and a newtype leave no
//! trace in the bytes, so they have the shape of their content. All collections are alike. A byte
//! string is a collection of bytes, since a type may serialize itself as one and deserialize itself
//! as the other. The bytes number the fields and the variants, and serde's attributes can give the
//! two sides different numbers. So only the names show what the bytes mean.
//!
//! **A shape has two halves.** The lower half, the frame, is the same for all values of a type: it
//! omits the content of an `Option`, an enum or a collection. The upper half covers everything. One
//! multiplication computes both, because the lower half of a product depends only on the lower
//! halves of its factors.
//!
//! **The four bytes before each value identify its shape:**
//!
//! ```text
//! MARK | a byte of the frame | two bytes of the whole shape
//! ```
//!
//! Two different shapes have the same fingerprint with a probability of 2^-24. If they have the
//! same frame, as two lists do, the probability is 2^-16. If a value cannot be read at all, its
//! frame still distinguishes another type from damaged bytes.

/// The bytes that precede each value.
pub(crate) type Fingerprint = [u8; 4];

/// The first byte of every fingerprint of a shape.
pub(crate) const FINGERPRINT_MARKER: u8 = 0xb7;

/// A hash of the kinds of a value's parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Shape(u64);

/// The bits of the frame.
const FRAME_MASK: u64 = 0xffff_ffff;

const MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;

macro_rules! shapes {
    ($($name:ident = $kind:literal),* $(,)?) => {
        $(pub(crate) const $name: Self = Self::from_kind($kind);)*
    };
}

impl Shape {
    // The kinds of values without parts, and of values whose parts vary. The fingerprints on disks
    // depend on these numbers.
    shapes! {
        UNIT = 1, BOOL = 2, CHAR = 3, F32 = 4, F64 = 5,
        U8 = 6, U16 = 7, U32 = 8, U64 = 9, U128 = 10,
        I8 = 11, I16 = 12, I32 = 13, I64 = 14, I128 = 15,
        TEXT = 16, OPTION = 17, VARIANT = 18, COLLECTION = 19, FIELDS = 20,
    }

    const fn from_kind(kind: u64) -> Self {
        Self(0xcbf2_9ce4_8422_2325).followed_by(Self(kind * 0x0001_0001_0001_0001))
    }

    /// Returns the part that stands for the name of a field or a variant.
    #[inline]
    pub(crate) const fn of_name(name: &str) -> Self {
        let (mut shape, mut bytes) = (Self::TEXT, name.as_bytes());
        // An iterator would take several times as long in an unoptimized build.
        while let [byte, rest @ ..] = bytes {
            shape.0 = (shape.0 ^ *byte as u64).wrapping_mul(MULTIPLIER);
            bytes = rest;
        }
        shape
    }

    /// Starts the shape of an enum's variant.
    #[inline]
    pub(crate) const fn of_variant(name: &str) -> Self {
        Self::VARIANT.wrapping(Self::of_name(name))
    }

    /// Adds a part that all values of the type have.
    #[inline]
    const fn followed_by(self, part: Self) -> Self {
        Self((self.0 ^ part.0).wrapping_mul(MULTIPLIER))
    }

    /// Adds a part that other values of the type may lack.
    #[inline]
    pub(crate) const fn wrapping(self, part: Self) -> Self {
        Self(self.0 & FRAME_MASK | self.followed_by(part).0 & !FRAME_MASK)
    }

    #[inline]
    pub(crate) fn of_bytes(bytes: &[u8]) -> Self {
        let mut parts = ShapeBuilder::of_collection();
        if !bytes.is_empty() {
            parts.add(Self::U8);
        }
        parts.shape()
    }

    /// Returns a byte that depends only on the frame.
    pub(crate) fn frame(self) -> u8 {
        (self.0 >> 24) as u8
    }

    /// Returns the fingerprint of a value of this shape.
    #[inline]
    pub(crate) fn fingerprint(self) -> Fingerprint {
        let [.., low, high] = self.0.to_le_bytes();
        [FINGERPRINT_MARKER, self.frame(), low, high]
    }
}

/// Computes the shape of a compound value from its parts, one after another.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ShapeBuilder {
    so_far: Shape,
    role: Role,
    last: Shape,
    /// The key of the map entry whose value comes next.
    key: Shape,
}

/// How a part contributes to the shape of the whole.
#[derive(Clone, Copy, Debug)]
enum Role {
    Fields,
    FieldsOfVariant,
    /// The number of elements varies, and they usually have the same shape. Equal shapes in a row
    /// count as one, which makes long lists cheap.
    Elements,
}

impl ShapeBuilder {
    #[inline]
    fn new(role: Role, so_far: Shape) -> Self {
        Self { so_far, role, last: so_far, key: so_far }
    }

    /// Starts the shape of a struct, a tuple or an array.
    #[inline]
    pub(crate) fn of_fields(count: usize) -> Self {
        Self::new(Role::Fields, Shape::FIELDS.followed_by(Shape(count as u64)))
    }

    /// Starts the shape of a variant that has fields.
    #[inline]
    pub(crate) fn of_variant(variant: Shape, count: usize) -> Self {
        Self::new(Role::FieldsOfVariant, variant.wrapping(Self::of_fields(count).so_far))
    }

    /// Starts the shape of a collection.
    #[inline]
    pub(crate) fn of_collection() -> Self {
        Self::new(Role::Elements, Shape::COLLECTION)
    }

    #[inline]
    pub(crate) fn add(&mut self, part: Shape) {
        match self.role {
            Role::Fields => self.so_far = self.so_far.followed_by(part),
            Role::FieldsOfVariant => self.so_far = self.so_far.wrapping(part),
            Role::Elements if part == self.last => {}
            Role::Elements => {
                self.so_far = self.so_far.wrapping(part);
                self.last = part;
            }
        }
    }

    /// Sets the key of a map's next entry.
    #[inline]
    pub(crate) fn add_key(&mut self, key: Shape) {
        self.key = key;
    }

    /// Adds the entry of the last key and this value. A map has the bytes of a list of pairs.
    #[inline]
    pub(crate) fn add_value(&mut self, value: Shape) {
        self.add(Self::of_fields(2).so_far.followed_by(self.key).followed_by(value));
    }

    /// Returns the shape of the whole value. Call it after the last part.
    #[inline]
    pub(crate) fn shape(&self) -> Shape {
        self.so_far
    }
}

#[cfg(test)]
mod tests;
