//! Reads files from browser events and sends them to the server.

use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use web_sys::{DataTransfer, File, FileList};

/// As much as a paste may hold.
const PREVIEW_BYTES: i32 = 2 * 1024 * 1024;

#[wasm_bindgen(module = "/src/features/files/transfer.js")]
extern "C" {
    #[wasm_bindgen(js_name = postFile)]
    fn start_post(url: &str, file: &File, on_progress: &JsValue) -> js_sys::Promise;
}

/// Returns the ID of the new evidence, or a message for the user.
pub(crate) async fn post_file(
    url: &str,
    file: &File,
    on_progress: impl Fn(f64) + 'static,
) -> Result<String, String> {
    let on_progress = Closure::<dyn Fn(f64)>::new(on_progress);
    let to_text = |value: JsValue| value.as_string().unwrap_or_default();
    JsFuture::from(start_post(url, file, on_progress.as_ref())).await.map(to_text).map_err(to_text)
}

/// The start of a file as text.
pub(super) async fn read_start(file: &File) -> Option<String> {
    let start = file.slice_with_i32_and_i32(0, PREVIEW_BYTES).ok()?;
    // Without its zero bytes, UTF-16 reads as ASCII.
    Some(JsFuture::from(start.text()).await.ok()?.as_string()?.replace('\0', ""))
}

pub(super) fn list_files(files: Option<FileList>) -> Vec<File> {
    files.map_or_else(Vec::new, |files| {
        (0..files.length()).filter_map(|index| files.get(index)).collect()
    })
}

/// Text becomes a file. It takes precedence, because spreadsheets copy an image of it too.
pub(super) fn read_clipboard(clipboard: &DataTransfer) -> Vec<File> {
    let (files, text) =
        (list_files(clipboard.files()), clipboard.get_data("text/plain").unwrap_or_default());
    // A file manager copies the names along with the files.
    if text.trim().is_empty() || files.iter().any(|file| text.contains(&file.name())) {
        return files;
    }
    File::new_with_str_sequence(&js_sys::Array::of1(&text.into()), "Pasted text")
        .into_iter()
        .collect()
}
