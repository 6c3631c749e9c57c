//! Translates a pasted URL or curl command into the editor without running it.

use crate::api::read::ReadPaste;
use crate::api::write::AddMaterial;
use crate::ui::error::FormError;
use crate::ui::field::hidden;
use crate::ui::form::{CommandForm, form_error};
use crate::ui::query_fields::{Draft, Fields};
use crate::ui::reactive::effect;
use crate::ui::status::{Tone, notice};
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use evidence::display::shorten;
use evidence::query::Query;
use ledger::id::Slug;
use leptos::ev::{Event, KeyboardEvent};
use leptos::html;
use leptos::prelude::*;
use service_types::records::{ParsedPaste, SourceDescription};

const MAX_TITLE_CHARS: usize = 160;

/// The parsed `paste` parameter, for importing without JavaScript. Provided as context.
#[derive(Clone)]
pub struct Pasted(pub Option<ParsedPaste>);

#[component]
pub(crate) fn QueryImport(
    draft: Draft,
    source: Memo<SourceDescription>,
    /// Called after `draft` was filled.
    on_read: Callback<()>,
) -> impl IntoView {
    let slug = StoredValue::new(expect_context::<Slug>());
    let initial = use_context::<Pasted>().and_then(|pasted| pasted.0);
    let read = Submission::to::<ReadPaste>();
    // A text area, because an input drops the line breaks of shell commands and comments.
    let field = NodeRef::<html::Textarea>::new();
    effect(move |_| field.get().map(|field| field.focus().is_ok()));
    effect(move |_| {
        if let Some(Ok(parsed)) = read.value.get()
            && let Some(found) = extract_query(&parsed)
            && fits_source(found, &source.read_untracked())
        {
            draft.put(Fields::of(found.0));
            on_read.run(());
        }
    });
    let send = move |event: &Event| {
        event.prevent_default();
        let text = field.get_untracked().map(|field| field.value()).unwrap_or_default();
        if !text.trim().is_empty() {
            read.send(&[("slug", &slug.get_value().0), ("text", &text)]);
        }
    };
    let send_on_enter = move |event: KeyboardEvent| {
        if event.key() == "Enter" && !event.shift_key() && !event.is_composing() {
            send(&event);
        }
    };
    let outcome = move || {
        let parsed = read.value.get().and_then(Result::ok).or_else(|| initial.clone())?;
        Some(render_outcome(&parsed, &source.read_untracked()))
    };
    view! {
        <section class="card query-import" aria-label="Import">
            <form class="cluster" method="get" on:submit=move |event| send(&event)>
                <textarea
                    class="input grow"
                    name="paste"
                    spellcheck="false"
                    rows="1"
                    aria-label="URL or curl command"
                    placeholder="Paste a Grafana, Kibana or Prometheus URL, or a curl command"
                    node_ref=field
                    on:keydown=send_on_enter
                ></textarea>
                <button class="button">"Import"</button>
            </form>
            <FormError error=form_error(read)/>
            <div role="status">{outcome}</div>
        </section>
    }
}

/// The query in a pasted URL, command or alert, with the name of its source if known.
pub fn extract_query(parsed: &ParsedPaste) -> Option<(&Query, Option<&str>)> {
    match parsed {
        ParsedPaste::Query { query, source, .. }
        | ParsedPaste::Alert { query: Some(query), source, .. } => {
            Some((query.as_ref(), source.as_deref()))
        }
        _ => None,
    }
}

/// Whether the source supports the query's language, and the query names no other source.
pub(crate) fn fits_source(
    (query, source): (&Query, Option<&str>),
    own: &SourceDescription,
) -> bool {
    source.is_none_or(|source| source == own.name) && own.descriptor().accepts(&query.ask)
}

fn render_outcome(parsed: &ParsedPaste, own: &SourceDescription) -> AnyView {
    let warn = |text: &str| notice(Tone::Warning, text.to_owned());
    let (stream, notes) = match parsed {
        ParsedPaste::Query { stream, notes, .. } => (stream, notes.as_slice()),
        ParsedPaste::Alert { stream, .. } => (stream, [].as_slice()),
        ParsedPaste::Link { url, why } => return render_untranslated(url, why),
        ParsedPaste::Text => return warn("This is not a supported URL or curl command."),
    };
    let Some((query, source)) = extract_query(parsed) else {
        return warn("This alert has no query.");
    };
    let current = expect_context::<StreamContext>().stream.get_value();
    let message = match (stream.as_ref().filter(|stream| **stream != current), source) {
        _ if fits_source((query, source), own) => {
            notice(Tone::Success, "Imported and ready to run.")
        }
        (Some(stream), _) => {
            let slug = expect_context::<Slug>();
            let url = format!("/i/{slug}/s/{stream}{}", Fields::of(query).to_url(None));
            notice(Tone::Info, view! { "This query is for " <a href=url>"another stream"</a> "." })
        }
        (None, Some(source)) => {
            warn(&format!("This query is for {source}. Add a stream for it first."))
        }
        (None, None) => warn(&format!("{} does not support {}.", own.name, query.ask.language())),
    };
    let notes = notes.iter().map(|note| view! { <p class="meta">{note.clone()}</p> });
    (message, notes.collect_view()).into_any()
}

/// Offers to record the URL as evidence, titled with the reason it was not run.
fn render_untranslated(url: &str, reason: &str) -> AnyView {
    let message = format!("Not run: {reason}");
    let title = shorten(&message.replace(char::is_control, " "), MAX_TITLE_CHARS);
    let stream = expect_context::<StreamContext>().stream.get_value();
    let fields = [
        hidden("stream", stream),
        hidden("is", "link"),
        hidden("url", url),
        hidden("title", title),
    ];
    view! {
        {notice(Tone::Warning, message)}
        <CommandForm action={Submission::to::<AddMaterial>()} name="keep-link">
            {fields} <button class="button">"Keep as a link"</button>
        </CommandForm>
    }
    .into_any()
}
