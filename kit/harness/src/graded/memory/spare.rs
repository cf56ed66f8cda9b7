//! Small blocks of memory that a simulation has freed, kept for its next allocations.
//!
//! A simulated call allocates about thirty blocks, and the system's allocator would take a tenth of
//! a seed's time. A world's coroutines share one OS thread, so its lists need no lock. (An
//! allocator such as mimalloc would have to be compiled before a student's first verdict.)

use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;
use std::ptr;
use std::sync::atomic::{Ordering, compiler_fence};

/// The alignment of small blocks, and the difference between two of their sizes.
const STEP: usize = 16;

/// The size of the smallest block. glibc adds 8 bytes to each block and rounds up to 16, so these
/// sizes take no more memory than the sizes that were asked for.
const SMALLEST: usize = 24;

/// The number of sizes.
const SIZES: usize = 64;

/// How many bytes a thread keeps at most.
const ROOM: usize = 1 << 20;

/// The system's allocator, which first looks for a spare block of the calling thread.
pub(super) struct Reusing;

struct Spare {
    /// The first block of each size. Each block begins with a pointer to the next one, or null.
    first: [Cell<*mut u8>; SIZES],
    /// How many more bytes may be kept.
    room: Cell<usize>,
    /// The lists are in use. The watchdog may copy the process at any moment, and the copy
    /// allocates, so it must leave them alone.
    is_busy: Cell<bool>,
}

/// Returns the thread's blocks to the system when the thread ends.
struct Owner;

thread_local! {
    static SPARE: Spare = const {
        let first = [const { Cell::new(ptr::null_mut()) }; SIZES];
        Spare { first, room: Cell::new(0), is_busy: Cell::new(false) }
    };
    static OWNER: Owner = {
        SPARE.with(|spare| spare.room.set(ROOM));
        Owner
    };
}

/// From now on, the calling OS thread keeps the small blocks that it frees.
pub(crate) fn keep_spare_blocks() {
    OWNER.with(|_| ());
}

impl Drop for Owner {
    fn drop(&mut self) {
        for size in (0..SIZES).map(Size) {
            while let Some(block) = take(size) {
                // SAFETY: the system allocated the block with this layout, and nobody uses it.
                unsafe { System.dealloc(block, size.layout()) };
            }
        }
        SPARE.with(|spare| spare.room.set(0));
    }
}

/// One of the sizes of small blocks. Every thread allocates small blocks in these sizes, because
/// any thread may free them.
#[derive(Clone, Copy, PartialEq)]
struct Size(usize);

impl Size {
    #[inline]
    fn of(layout: Layout) -> Option<Size> {
        let steps = layout.size().saturating_sub(SMALLEST).div_ceil(STEP);
        (steps < SIZES && layout.align() <= STEP).then_some(Size(steps))
    }

    #[inline]
    fn layout(self) -> Layout {
        Layout::from_size_align(SMALLEST + self.0 * STEP, STEP).expect("a small, aligned size")
    }
}

/// Uses the calling thread's lists, unless a signal has interrupted their use.
#[inline]
fn with_spare<T>(change: impl FnOnce(&Spare) -> Option<T>) -> Option<T> {
    SPARE.with(|spare| {
        if spare.is_busy.replace(true) {
            return None;
        }
        compiler_fence(Ordering::SeqCst);
        let result = change(spare);
        compiler_fence(Ordering::SeqCst);
        spare.is_busy.set(false);
        result
    })
}

#[inline]
fn take(size: Size) -> Option<*mut u8> {
    with_spare(|Spare { first, room, .. }| {
        let block = Some(first[size.0].get()).filter(|block| !block.is_null())?;
        // SAFETY: `keep` wrote this pointer, and nobody has used the block since.
        first[size.0].set(unsafe { block.cast::<*mut u8>().read() });
        room.set(room.get() + size.layout().size());
        Some(block)
    })
}

/// Returns false if there is no room for the block.
///
/// # Safety
/// The block has this size, and nobody uses it.
#[inline]
unsafe fn keep(block: *mut u8, size: Size) -> bool {
    let kept = with_spare(|Spare { first, room, .. }| {
        room.set(room.get().checked_sub(size.layout().size())?);
        // SAFETY: the block is unused, and large and aligned enough for a pointer.
        unsafe { block.cast::<*mut u8>().write(first[size.0].replace(block)) };
        Some(())
    });
    kept.is_some()
}

/// The layout with which the system allocates and frees a block.
#[inline]
fn rounded(layout: Layout) -> Layout {
    Size::of(layout).map_or(layout, Size::layout)
}

// SAFETY: every block comes from the system, with the `rounded` layout, which is at least as large
// and as aligned as the requested one. A freed block goes back to the system with that layout, or
// is in one list until it is handed out again.
unsafe impl GlobalAlloc for Reusing {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller guarantees that the size is not zero.
        Size::of(layout).and_then(take).unwrap_or_else(|| unsafe { System.alloc(rounded(layout)) })
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        // SAFETY: as above.
        unsafe { System.alloc_zeroed(rounded(layout)) }
    }

    #[inline]
    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        // SAFETY: the caller guarantees that the block has this layout, and is unused.
        unsafe {
            if !Size::of(layout).is_some_and(|size| keep(block, size)) {
                System.dealloc(block, rounded(layout));
            }
        }
    }

    #[inline]
    unsafe fn realloc(&self, block: *mut u8, old: Layout, bytes: usize) -> *mut u8 {
        // SAFETY: the caller guarantees that the new size is valid for this alignment, and that the
        // block was allocated for the old layout. A new block does not overlap it.
        unsafe {
            let new = Layout::from_size_align_unchecked(bytes, old.align());
            match (Size::of(old), Size::of(new)) {
                (None, None) => System.realloc(block, old, bytes),
                (before, after) if before == after => block,
                _ => {
                    let moved = self.alloc(new);
                    if !moved.is_null() {
                        ptr::copy_nonoverlapping(block, moved, old.size().min(bytes));
                        self.dealloc(block, old);
                    }
                    moved
                }
            }
        }
    }
}

#[cfg(test)]
mod tests;
