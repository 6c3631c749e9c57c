//! Records the demo's query results: starts the lab, runs every query in the stories and extras,
//! and writes `server/demo/recording`. Run it with `cargo xtask lab record`, then rebuild the server.
//!
//! The results are deterministic, but the execution times and durations stored with them are not.

use server::demo;
use sources::Sources;
use sources::clock::Clock;
use sources::config::Config;
use sources::recording::record;
use std::error::Error;
use std::path::Path;

/// The recording is embedded, so it adds to the size of every download.
const MAX_BYTES: usize = 5 * 1024 * 1024;
const ZSTD_LEVEL: i32 = 19;

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let queries = demo::queries()?;
    let folder = tempfile::tempdir()?;
    println!("starting the lab");
    let lab = lab::Lab::start(folder.path())?;
    let config_file = folder.path().join("inquest.toml");
    let config = Config::parse(&lab.config_toml(), &config_file, &|_| None)?;
    let sources = Sources::new(&config.sources, Clock::system())?;
    let plain = folder.path().join("recording.jsonl");
    let recorded = record(&sources, &queries, &plain).await?;
    let packed = zstd::encode_all(std::fs::read(&plain)?.as_slice(), ZSTD_LEVEL)?;
    if packed.len() > MAX_BYTES {
        return Err(format!(
            "the recording has {} bytes, at most {MAX_BYTES} are embedded; record fewer queries",
            packed.len()
        )
        .into());
    }
    let out = Path::new(env!("CARGO_MANIFEST_DIR")).join("demo/recording/lock-convoy.jsonl.zst");
    std::fs::write(&out, &packed)?;
    println!(
        "{} answers, {} bytes, {} bytes packed, in {}",
        recorded.answers,
        recorded.size_bytes,
        packed.len(),
        out.display()
    );
    Ok(())
}
