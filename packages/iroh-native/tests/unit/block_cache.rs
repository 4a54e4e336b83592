use std::alloc::{GlobalAlloc, Layout};
use std::slice::from_raw_parts;

use super::pattern;
use crate::block_cache::BlockCache;

fn bytes(size: usize) -> Layout {
    Layout::array::<u8>(size).unwrap()
}

#[test]
fn reuses_a_freed_block_but_not_as_zeroed_memory() {
    let cache = BlockCache::new();
    unsafe {
        let block = cache.alloc(bytes(40_000));
        block.write_bytes(7, 40_000);
        cache.dealloc(block, bytes(40_000));
        assert!(from_raw_parts(cache.alloc_zeroed(bytes(40_000)), 40_000).iter().all(|&byte| byte == 0));
        assert_eq!(cache.alloc(bytes(65_536)), block);
    }
    assert_eq!(cache.trim(), 0);
}

#[test]
fn keeps_a_limited_number_of_large_blocks() {
    let aligned = bytes(65_536).align_to(4096).unwrap();
    let cases = [(bytes(8192), 0), (bytes(8193), 2), (bytes(1 << 20), 2), (bytes((1 << 20) + 1), 0), (aligned, 0)];
    let cache = BlockCache::new();
    for (layout, mebibytes) in cases {
        for block in [(); 200].map(|_| unsafe { cache.alloc(layout) }) {
            unsafe { cache.dealloc(block, layout) };
        }
        assert_eq!(cache.trim(), mebibytes << 20, "{layout:?}");
    }
}

#[test]
fn a_resized_block_keeps_its_content() {
    let sizes = [1, 8192, 8193, 16_384, 16_385, 1 << 20, (1 << 20) + 1];
    let (cache, content) = (BlockCache::new(), pattern(2 << 20));
    for (old, new) in sizes.into_iter().flat_map(|old| sizes.map(|new| (old, new))) {
        unsafe {
            let block = cache.alloc(bytes(old));
            block.copy_from(content.as_ptr(), old);
            let block = cache.realloc(block, bytes(old), new);
            assert!(content.starts_with(from_raw_parts(block, old.min(new))), "{old} to {new}");
            block.write_bytes(255, new);
            cache.dealloc(block, bytes(new));
        }
    }
}
