//! Uploads files in order, and lists their progress.

use super::secrets::describe_secrets;
use super::transfer::{post_file, read_start};
use crate::ui::chip::id_chip;
use crate::ui::form::{CommandSeed, command_id};
use crate::ui::icon::Icon;
use crate::ui::reactive::{For, spawn_local};
use crate::ui::status::{Tone, notice, status};
use ledger::id::{EvidenceId, Slug, StreamKey};
use leptos::prelude::*;
use std::sync::atomic::{AtomicU64, Ordering};
use web_sys::File;

/// Shared by all queues, so that no two files get the same command ID.
static NEXT_NUMBER: AtomicU64 = AtomicU64::new(0);
const IMAGE_TYPES: [&str; 4] = ["image/png", "image/jpeg", "image/gif", "image/webp"];

#[derive(Clone)]
enum Status {
    /// The fraction that has been sent.
    Sending(f64),
    /// Not sent, because it may contain a secret.
    Held(String),
    Failed(String),
    Added(EvidenceId),
}

#[derive(Clone)]
struct Upload {
    name: String,
    /// Includes the command ID, which makes a retry harmless.
    url: String,
    file: StoredValue<File, LocalStorage>,
    status: RwSignal<Status>,
}

#[derive(Clone, Copy)]
pub(crate) struct UploadQueue {
    uploads: RwSignal<Vec<Upload>>,
    stream: Signal<StreamKey>,
    on_added: Option<Callback<EvidenceId>>,
    /// Uploads outlive the button that started them.
    owner: StoredValue<Owner>,
}

impl UploadQueue {
    pub(crate) fn new(stream: Signal<StreamKey>, on_added: Option<Callback<EvidenceId>>) -> Self {
        Self {
            uploads: RwSignal::default(),
            stream,
            on_added,
            owner: StoredValue::new(Owner::new()),
        }
    }

    pub(super) fn add(self, mut files: Vec<File>) {
        files.sort_by_key(File::name);
        let uploads: Vec<Upload> =
            self.owner.get_value().with(|| files.iter().map(|file| self.prepare(file)).collect());
        self.uploads.update(|all| {
            all.retain(|upload| !matches!(upload.status.get_untracked(), Status::Added(_)));
            all.extend_from_slice(&uploads);
        });
        spawn_local(async move {
            for (upload, file) in uploads.iter().zip(&files) {
                match read_start(file).await.as_deref().and_then(describe_secrets) {
                    Some(warning) => drop(upload.status.try_set(Status::Held(warning))),
                    None => self.send(upload, file).await,
                }
            }
        });
    }

    fn prepare(self, file: &File) -> Upload {
        let seed = use_context::<CommandSeed>().map(|seed| seed.0).unwrap_or_default();
        let command = command_id(&seed, "file", NEXT_NUMBER.fetch_add(1, Ordering::Relaxed));
        let (slug, stream) = (expect_context::<Slug>(), self.stream.get_untracked());
        let key = if IMAGE_TYPES.contains(&file.type_().as_str()) {
            "kind=picture&title"
        } else {
            "name"
        };
        let name = js_sys::encode_uri_component(&file.name());
        Upload {
            name: file.name(),
            url: format!("/i/{slug}/s/{stream}/upload?{key}={name}&command_id={command}"),
            file: StoredValue::new_local(file.clone()),
            status: RwSignal::new(Status::Sending(0.0)),
        }
    }

    async fn send(self, upload: &Upload, file: &File) {
        let status = upload.status;
        let show_progress = move |fraction| drop(status.try_set(Status::Sending(fraction)));
        show_progress(0.0);
        let response = post_file(&upload.url, file, show_progress).await;
        let added = response.and_then(|line| line.parse::<EvidenceId>().map_err(|_| line));
        if let (Ok(id), Some(on_added)) = (&added, self.on_added) {
            on_added.try_run(*id);
        }
        status.try_set(added.map_or_else(Status::Failed, Status::Added));
    }

    pub(crate) fn render(self) -> AnyView {
        view! {
            <ul class="uploads" aria-label="Uploads" aria-live="polite">
                <For each=move || self.uploads.get() key=|upload| upload.url.clone() let:upload>
                    <li>
                        <span class="upload-name">{upload.name.clone()}</span>
                        {move || self.render_status(&upload)}
                    </li>
                </For>
            </ul>
        }
        .into_any()
    }

    fn render_status(self, upload: &Upload) -> AnyView {
        let (tone, message, action) = match upload.status.get() {
            Status::Sending(fraction) => {
                return view! { <progress value=fraction aria-label="Sent"></progress> }.into_any();
            }
            Status::Added(id) => {
                return (status(Tone::Success, Icon::Ok, "Added"), id_chip(id)).into_any();
            }
            Status::Held(warning) => (Tone::Warning, warning, "Upload anyway"),
            Status::Failed(error) => (Tone::Danger, error, "Retry"),
        };
        let (upload, url) = (upload.clone(), upload.url.clone());
        let send = move |_| {
            let (upload, file) = (upload.clone(), upload.file.get_value());
            spawn_local(async move { self.send(&upload, &file).await });
        };
        let discard = move |_| self.uploads.write().retain(|other| other.url != url);
        view! {
            {notice(tone, message)}
            <button type="button" class="button" on:click=send>{action}</button>
            <button type="button" class="button" on:click=discard>"Discard"</button>
        }
        .into_any()
    }
}
