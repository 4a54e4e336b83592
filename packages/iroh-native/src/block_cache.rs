//! An allocator that keeps some large freed blocks for reuse. Only the libraries for musl use it.
//!
//! musl returns large blocks to the kernel at once. Without this cache, bulk data causes a page fault for every 4 KiB of every copy.

use std::alloc::{GlobalAlloc, Layout, System};
use std::ptr::{copy_nonoverlapping, null_mut};
use std::sync::Mutex;

use crate::lock;

/// Cached blocks have seven sizes: the powers of two from 16 KiB to 1 MiB.
const SMALLEST: usize = 16 * 1024;
const CLASSES: usize = 7;
/// The cache keeps this many bytes of each size, which is twice the window of a stream.
const CLASS_BYTES: usize = 2 << 20;
/// `malloc` guarantees this alignment.
const ALIGN: usize = 2 * size_of::<usize>();

pub struct BlockCache([Mutex<FreeBlocks>; CLASSES]);

struct FreeBlocks {
    blocks: [*mut u8; CLASS_BYTES / SMALLEST],
    count: usize,
}

// SAFETY: Nothing else refers to a free block.
unsafe impl Send for FreeBlocks {}

impl FreeBlocks {
    fn pop(&mut self) -> Option<*mut u8> {
        self.count = self.count.checked_sub(1)?;
        Some(self.blocks[self.count])
    }
}

impl BlockCache {
    pub const fn new() -> Self {
        Self([const { Mutex::new(FreeBlocks { blocks: [null_mut(); CLASS_BYTES / SMALLEST], count: 0 }) }; CLASSES])
    }

    /// Frees all cached blocks, and returns their size in bytes.
    pub fn trim(&self) -> usize {
        let mut bytes = 0;
        for (class, free) in self.0.iter().enumerate() {
            let mut free = lock(free);
            while let Some(block) = free.pop() {
                // SAFETY: `System` has allocated each block of a class with this layout.
                unsafe { System.dealloc(block, layout_of(class)) };
                bytes += SMALLEST << class;
            }
        }
        bytes
    }
}

/// Returns None if such blocks are not cached.
fn class_of(layout: Layout) -> Option<usize> {
    let is_cached = (SMALLEST / 2 + 1..=SMALLEST << (CLASSES - 1)).contains(&layout.size()) && layout.align() <= ALIGN;
    is_cached.then(|| (layout.size().next_power_of_two() / SMALLEST).trailing_zeros() as usize)
}

fn layout_of(class: usize) -> Layout {
    // SAFETY: The alignment is a power of two, and the size is at most 1 MiB.
    unsafe { Layout::from_size_align_unchecked(SMALLEST << class, ALIGN) }
}

// SAFETY: All blocks come from `System`. A block with a class always has the layout of that class, which covers the requested layout.
unsafe impl GlobalAlloc for BlockCache {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        let Some(class) = class_of(layout) else { return unsafe { System.alloc(layout) } };
        let cached = lock(&self.0[class]).pop();
        cached.unwrap_or_else(|| unsafe { System.alloc(layout_of(class)) })
    }

    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        unsafe { System.alloc_zeroed(class_of(layout).map_or(layout, layout_of)) }
    }

    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        let Some(class) = class_of(layout) else { return unsafe { System.dealloc(block, layout) } };
        let mut free = lock(&self.0[class]);
        let count = free.count;
        if count < CLASS_BYTES / (SMALLEST << class) {
            free.blocks[count] = block;
            free.count += 1;
        } else {
            drop(free);
            unsafe { System.dealloc(block, layout_of(class)) };
        }
    }

    unsafe fn realloc(&self, block: *mut u8, old: Layout, size: usize) -> *mut u8 {
        let new = unsafe { Layout::from_size_align_unchecked(size, old.align()) };
        match (class_of(old), class_of(new)) {
            (None, None) => unsafe { System.realloc(block, old, size) },
            (before, after) if before == after => block,
            _ => unsafe {
                let moved = self.alloc(new);
                if !moved.is_null() {
                    copy_nonoverlapping(block, moved, old.size().min(size));
                    self.dealloc(block, old);
                }
                moved
            },
        }
    }
}
