//! Randomness from the world's seed. Mirrors the free functions of `rand`.
//!
//! Every thread has its own generator: ChaCha with 8 rounds, which gives the same numbers on every
//! machine. Its seed depends on the world's seed and the thread's place in the tree of spawns, so
//! one thread's draws never affect another's. Outside a world, the numbers come from the real
//! `rand`.

use std::ops::RangeBounds;
use std::sync::atomic::Ordering;

pub use rand::distr;
use rand::distr::uniform::{SampleRange, SampleUniform};
use rand::distr::{Distribution, StandardUniform};
use rand::rngs::{ChaCha8Rng, SysError};
pub use rand::seq;
pub use rand::{Rng, RngExt, SeedableRng};

pub use crate::seed::{entropy, mix};
use crate::thread_info::CurrentThread;

/// A handle to the calling thread's generator, for functions that take an [`Rng`].
#[derive(Debug, Clone, Copy)]
pub struct ThreadRng {
    // Not `Send`: it refers to the generator of the thread that created it.
    thread: std::marker::PhantomData<*const ()>,
}

impl Default for ThreadRng {
    fn default() -> ThreadRng {
        rng()
    }
}

/// The calling thread's generator.
#[must_use]
pub fn rng() -> ThreadRng {
    ThreadRng { thread: std::marker::PhantomData }
}

/// A random value from the type's standard distribution. For an integer, all values are equally
/// likely.
#[must_use]
pub fn random<T>() -> T
where
    StandardUniform: Distribution<T>,
{
    rng().random()
}

/// A random value from a range, which must not be empty.
#[must_use]
pub fn random_range<T, R>(range: R) -> T
where
    T: SampleUniform,
    R: SampleRange<T> + RangeBounds<T>,
{
    rng().random_range(range)
}

/// Returns true with this probability, which must be between 0 and 1.
#[must_use]
#[track_caller]
pub fn random_bool(probability: f64) -> bool {
    rng().random_bool(probability)
}

/// A separate generator whose draws do not depend on other threads; the simulated network uses one.
#[must_use]
pub fn seeded(seed: u64) -> impl Rng + Send {
    ChaCha8Rng::seed_from_u64(seed)
}

/// A seed for the iteration order of the calling thread's next hash map. Taking one does not affect
/// the thread's other random numbers.
#[must_use]
pub fn hash_seed() -> u64 {
    let info = CurrentThread::get();
    mix(!info.seed, info.hash_map_count.fetch_add(1, Ordering::Relaxed))
}

fn with_generator<T>(draw: impl FnOnce(&mut dyn Rng) -> T) -> T {
    let info = CurrentThread::get();
    if info.world.is_none() {
        return draw(&mut rand::rng());
    }
    let mut generator = info.generator.lock();
    draw(&mut **generator.get_or_insert_with(|| Box::new(ChaCha8Rng::seed_from_u64(info.seed))))
}

fn is_in_world() -> bool {
    CurrentThread::get().world.is_some()
}

impl ThreadRng {
    /// Takes a new seed from the OS. In a test, this does nothing.
    ///
    /// # Errors
    /// If the OS provides no random numbers.
    pub fn reseed(&mut self) -> Result<(), SysError> {
        if is_in_world() { Ok(()) } else { rand::rng().reseed() }
    }
}

/// In a test, anyone who knows the seed can predict the numbers.
impl rand::TryCryptoRng for ThreadRng {}

impl rand::TryRng for ThreadRng {
    type Error = std::convert::Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Self::Error> {
        Ok(with_generator(|generator| generator.next_u32()))
    }

    fn try_next_u64(&mut self) -> Result<u64, Self::Error> {
        Ok(with_generator(|generator| generator.next_u64()))
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Self::Error> {
        with_generator(|generator| generator.fill_bytes(bytes));
        Ok(())
    }
}

/// The OS's random numbers. In a test, they come from the calling thread's generator instead.
#[derive(Debug, Default, Clone, Copy)]
pub struct SysRng;

impl rand::TryRng for SysRng {
    type Error = SysError;

    fn try_next_u32(&mut self) -> Result<u32, SysError> {
        if is_in_world() { Ok(rng().next_u32()) } else { rand::rngs::SysRng.try_next_u32() }
    }

    fn try_next_u64(&mut self) -> Result<u64, SysError> {
        if is_in_world() { Ok(rng().next_u64()) } else { rand::rngs::SysRng.try_next_u64() }
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), SysError> {
        if !is_in_world() {
            return rand::rngs::SysRng.try_fill_bytes(bytes);
        }
        rng().fill_bytes(bytes);
        Ok(())
    }
}

/// In a test, anyone who knows the seed can predict the numbers.
impl rand::TryCryptoRng for SysRng {}

/// The methods of a generator under their names in rand 0.8, which many tutorials use.
pub trait FormerNames: Rng {
    /// A random value from the type's standard distribution.
    #[deprecated = "rand 0.10 calls this `RngExt::random`"]
    fn r#gen<T>(&mut self) -> T
    where
        StandardUniform: Distribution<T>,
    {
        RngExt::random(self)
    }

    /// A random value from a range, which must not be empty.
    #[deprecated = "rand 0.10 calls this `RngExt::random_range`"]
    #[track_caller]
    fn gen_range<T: SampleUniform, R: SampleRange<T>>(&mut self, range: R) -> T {
        RngExt::random_range(self, range)
    }

    /// Returns true with this probability, which must be between 0 and 1.
    #[deprecated = "rand 0.10 calls this `RngExt::random_bool`"]
    #[track_caller]
    fn gen_bool(&mut self, probability: f64) -> bool {
        RngExt::random_bool(self, probability)
    }

    /// Returns true with probability `numerator / denominator`, which must be between 0 and 1.
    #[deprecated = "rand 0.10 calls this `RngExt::random_ratio`"]
    #[track_caller]
    fn gen_ratio(&mut self, numerator: u32, denominator: u32) -> bool {
        RngExt::random_ratio(self, numerator, denominator)
    }
}

impl<R: Rng + ?Sized> FormerNames for R {}
