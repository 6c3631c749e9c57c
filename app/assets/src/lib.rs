//! The built web assets: scripts, WebAssembly and styles, each also compressed.

use rust_embed::Embed;
pub use rust_embed::EmbeddedFile;

/// The files of `app/web/dist`: embedded in a release build, read from disk in a debug build.
#[derive(Embed)]
#[folder = "../web/dist"]
#[allow_missing = true]
pub struct Site;

/// The script that renders charts on the server, or `None` if the assets have not been built.
pub fn chart_script() -> Option<Vec<u8>> {
    Site::get("drawing.js").map(|file| file.data.into_owned())
}
