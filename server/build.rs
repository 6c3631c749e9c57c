//! Tells Cargo which embedded files the binary depends on.

fn main() {
    println!("cargo::rerun-if-changed=../migrations");
    // With debug assertions, `rust-embed` reads the web assets from disk at run time, so changing them needs no rebuild.
    #[expect(clippy::disallowed_methods, reason = "Cargo passes the build configuration in environment variables")]
    if std::env::var_os("CARGO_CFG_DEBUG_ASSERTIONS").is_none() {
        println!("cargo::rerun-if-changed=../web/dist");
    }
}
