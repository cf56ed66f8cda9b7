//! Properties that hold for every value and every byte string.
mod allocation;
mod any_bytes;
mod attributes;
mod foreign_types;
mod round_trip;
mod types;
