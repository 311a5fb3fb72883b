//! dlab_hmac.rs - SHA-256 (FIPS 180-4) and HMAC (RFC 2104), for the labs whose nodes sign messages.

const BLOCK_BYTES: usize = 64;

const INITIAL_STATE: [u32; 8] =
    [0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19];

#[rustfmt::skip]
const ROUND_CONSTANTS: [u32; 64] = [
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
    0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
    0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
    0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
    0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
    0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
    0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
];

/// The SHA-256 of a string or of bytes, as 64 lowercase hex digits.
pub fn sha256(data: impl AsRef<[u8]>) -> String {
    hex(&digest(data.as_ref().to_vec()))
}

/// The HMAC-SHA256 of a message, as 64 lowercase hex digits. The labs use the first 32 as a signature:
///
/// ```
/// let signature = &dlab::hmac_sha256("key", "The quick brown fox jumps over the lazy dog")[..32];
/// assert_eq!(signature, "f7bc83f430538424b13298e6aa6fb143");
/// ```
pub fn hmac_sha256(key: impl AsRef<[u8]>, message: impl AsRef<[u8]>) -> String {
    hex(&hmac(key.as_ref(), message.as_ref()))
}

fn hmac(key: &[u8], message: &[u8]) -> Vec<u8> {
    let mut key = if key.len() > BLOCK_BYTES { digest(key.to_vec()) } else { key.to_vec() };
    key.resize(BLOCK_BYTES, 0);
    let keyed = |pad: u8, data: &[u8]| digest(key.iter().map(|byte| byte ^ pad).chain(data.iter().copied()).collect());
    keyed(0x5c, &keyed(0x36, message))
}

fn hex(bytes: &[u8]) -> String {
    let digit = |nibble: u8| char::from(b"0123456789abcdef"[usize::from(nibble)]);
    bytes.iter().flat_map(|byte| [digit(byte >> 4), digit(byte & 15)]).collect()
}

fn digest(mut data: Vec<u8>) -> Vec<u8> {
    let bits = data.len() as u64 * 8;
    data.push(0x80);
    while data.len() % BLOCK_BYTES != BLOCK_BYTES - 8 {
        data.push(0);
    }
    data.extend(bits.to_be_bytes());
    data.chunks(BLOCK_BYTES).fold(INITIAL_STATE, compress).iter().flat_map(|word| word.to_be_bytes()).collect()
}

/// Section 6.2.2 of FIPS 180-4, with its names.
fn compress(mut state: [u32; 8], block: &[u8]) -> [u32; 8] {
    let [mut a, mut b, mut c, mut d, mut e, mut f, mut g, mut h] = state;
    for (k, w) in ROUND_CONSTANTS.into_iter().zip(schedule(block)) {
        let sigma0 = a.rotate_right(2) ^ a.rotate_right(13) ^ a.rotate_right(22);
        let sigma1 = e.rotate_right(6) ^ e.rotate_right(11) ^ e.rotate_right(25);
        let t1 = h.wrapping_add(sigma1).wrapping_add((e & f) ^ (!e & g)).wrapping_add(k).wrapping_add(w);
        let t2 = sigma0.wrapping_add((a & b) ^ (a & c) ^ (b & c));
        (a, b, c, d, e, f, g, h) = (t1.wrapping_add(t2), a, b, c, d.wrapping_add(t1), e, f, g);
    }
    for (word, addend) in state.iter_mut().zip([a, b, c, d, e, f, g, h]) {
        *word = word.wrapping_add(addend);
    }
    state
}

fn schedule(block: &[u8]) -> [u32; 64] {
    let mut w = [0; 64];
    for (word, bytes) in w.iter_mut().zip(block.chunks(4)) {
        *word = u32::from_be_bytes([bytes[0], bytes[1], bytes[2], bytes[3]]);
    }
    for t in 16..64 {
        let sigma0 = w[t - 15].rotate_right(7) ^ w[t - 15].rotate_right(18) ^ (w[t - 15] >> 3);
        let sigma1 = w[t - 2].rotate_right(17) ^ w[t - 2].rotate_right(19) ^ (w[t - 2] >> 10);
        w[t] = sigma1.wrapping_add(w[t - 7]).wrapping_add(sigma0).wrapping_add(w[t - 16]);
    }
    w
}
