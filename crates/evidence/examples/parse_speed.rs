//! `parse_speed inquest|value FILE` parses a range response once, and prints the milliseconds taken
//! and the growth of peak memory in KiB. `tools/bench/parsing.mjs` runs it. Linux only.

use evidence::responses::prometheus::{self, Endpoint};
use std::error::Error;
use std::hint::black_box;
use std::time::Instant;

// The allocator of the server.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [parser, file] = arguments.as_slice() else {
        return Err("usage: parse_speed inquest|value FILE".into());
    };
    let body = std::fs::read(file)?;
    if parser == "value" {
        measure(|| serde_json::from_slice::<serde_json::Value>(&body))??;
        return Ok(());
    }
    let reading = measure(|| prometheus::read(Endpoint::QueryRange, 200, None, &body))?;
    reading.reason.map_or(Ok(()), |reason| Err(reason.detail.into()))
}

fn measure<T>(parse: impl FnOnce() -> T) -> Result<T, Box<dyn Error>> {
    let before = read_peak_memory()?;
    let start = Instant::now();
    let parsed = black_box(parse());
    println!("{} {}", start.elapsed().as_secs_f64() * 1e3, read_peak_memory()? - before);
    Ok(parsed)
}

fn read_peak_memory() -> Result<u64, Box<dyn Error>> {
    let status = std::fs::read_to_string("/proc/self/status")?;
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).ok_or("no VmHWM")?;
    Ok(peak.trim_end_matches("kB").trim().parse()?)
}
