// Lab sockets: send every line back to the client that sent it. `dlab guide sockets` has the rules.
//
// This starter serves one client at a time. It reads the input but does not reply yet.

use std::io::{self, Read};
use std::net::{TcpListener, TcpStream};

fn serve(mut conn: TcpStream) -> io::Result<()> {
    let mut chunk = [0; 4096];
    loop {
        let count = conn.read(&mut chunk)?; // may return part of a line, or several lines
        if count == 0 {
            return Ok(()); // the client has finished sending
        }
        eprintln!("read {:?}", String::from_utf8_lossy(&chunk[..count])); // stderr is your log
        // Your code goes here: buffer the input and echo each complete line.
    }
}

// Part 3: the standard library has no signal handlers. Call the C library's, with 15 for SIGTERM:
//     extern "C" { // in edition 2024: unsafe extern "C"
//         fn signal(number: i32, handler: extern "C" fn(i32)) -> usize;
//         fn _exit(status: i32) -> !;
//     }
fn main() -> io::Result<()> {
    let listener = TcpListener::bind(std::env::var("DLAB_LISTEN").expect("DLAB_LISTEN is not set"))?;
    loop {
        let (conn, _) = listener.accept()?;
        serve(conn)?;
    }
}
