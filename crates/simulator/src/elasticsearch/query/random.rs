//! The `random_score` of a line. It follows Elasticsearch bit for bit, so that both take the same sample.

/// A number from 0 to 1 for the line with the sequence number `position`.
pub fn draw(seed: i32, index: &str, position: usize) -> f64 {
    // Java's `String.hashCode`. The ten low bits of the salt would hold the number of the shard.
    let name_hash =
        index.bytes().fold(0_u32, |hash, byte| hash.wrapping_mul(31).wrapping_add(byte.into()));
    let salted = avalanche(seed.cast_unsigned() ^ (name_hash << 10));
    let hash = hash_murmur3(position.to_string().as_bytes(), salted);
    f64::from(hash % (1 << 24)) / f64::from(1_u32 << 24)
}

/// The 32-bit variant of MurmurHash3.
fn hash_murmur3(bytes: &[u8], seed: u32) -> u32 {
    let mut hash = seed;
    let mut length = 0_u32;
    for block in bytes.chunks(4) {
        let mut word = 0_u32;
        for byte in block.iter().rev() {
            word = word << 8 | u32::from(*byte);
            length += 1;
        }
        hash ^= word.wrapping_mul(0xcc9e_2d51).rotate_left(15).wrapping_mul(0x1b87_3593);
        if block.len() == 4 {
            hash = hash.rotate_left(13).wrapping_mul(5).wrapping_add(0xe654_6b64);
        }
    }
    avalanche(hash ^ length)
}

fn avalanche(mut hash: u32) -> u32 {
    hash = (hash ^ (hash >> 16)).wrapping_mul(0x85eb_ca6b);
    hash = (hash ^ (hash >> 13)).wrapping_mul(0xc2b2_ae35);
    hash ^ (hash >> 16)
}
