//! The field for a pasted URL or curl command. Enter translates it into the query form without running it.

use crate::api::read::ReadPaste;
use crate::api::write::AddMaterial;
use crate::features::query::fields::{Draft, Fields};
use crate::ui::error::FormError;
use crate::ui::form::{CommandForm, form_error};
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use api::records::{ParsedPaste, SourceCard};
use evidence::query::Query;
use ledger::id::Slug;
use leptos::prelude::*;

const HINT: &str = "Paste a Grafana, Kibana or Prometheus URL, or a curl command";

/// A kept link is titled with the reason why it was not run, cut to this length.
const MAX_TITLE_CHARS: usize = 160;

/// What the page's address brought along to be read: read by the server, so that the form works before the browser's code is there.
#[derive(Clone)]
pub struct Pasted(pub Option<ParsedPaste>);

/// The line, and what was read.
#[component]
pub fn PasteLine(
    /// The fields it fills.
    draft: Draft,
    /// The source that the page asks.
    source: Memo<SourceCard>,
    /// Called when a query was read into the fields.
    on_read: Callback<()>,
) -> impl IntoView {
    let slug = expect_context::<Slug>();
    let desk = expect_context::<Desk>();
    let first = use_context::<Pasted>().and_then(|pasted| pasted.0);
    let read = Sending::to::<ReadPaste>();
    let line = RwSignal::new(String::new());
    let answer =
        Memo::new(move |_| read.value.get().and_then(Result::ok).or_else(|| first.clone()));

    Effect::new(move |_| {
        if read.version.get() == 0 {
            return;
        }
        let value = read.value.get_untracked();
        let found = value.as_ref().and_then(|value| value.as_ref().ok()).and_then(query_in);
        if let Some((query, _)) =
            found.filter(|found| source.with_untracked(|source| is_for(*found, source)))
        {
            draft.put(Fields::of(query));
            line.set(String::new());
            on_read.run(());
        }
    });
    let send = move |event: &leptos::ev::Event| {
        event.prevent_default();
        let text = line.get_untracked();
        if !text.trim().is_empty() {
            read.send(&[("slug", &slug.0), ("text", &text)]);
        }
    };
    let send = StoredValue::new(send);
    let edit = move |event: leptos::ev::Event| line.set(event_target_value(&event));
    let send_on_enter = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Enter" && !event.shift_key() && !event.is_composing() {
            send.with_value(|send| send(&event));
        }
    };
    view! {
        <form method="get" class="fact" on:submit=move |event| send.with_value(|send| send(&event))>
            <label class="vh" for="paste">"Paste a URL or curl command"</label>
            // A text input would drop the line breaks that end comments and continue shell lines.
            <textarea id="paste" name="paste" rows="1" placeholder=HINT prop:value=line on:input=edit on:keydown=send_on_enter></textarea>
            <button type="submit" class="bare">"Read it"</button>
        </form>
        <FormError error=form_error(read)/>
        <div role="status">{move || answer.get().map(|answer| answer_view(answer, &source.get(), desk))}</div>
    }
}

/// The query of a pasted text, and the source it is for; that of an alert is one too.
pub fn query_in(read: &ParsedPaste) -> Option<(&Query, Option<&str>)> {
    match read {
        ParsedPaste::Query { query, source, .. } => Some((query.as_ref(), source.as_deref())),
        ParsedPaste::Alert { query: Some(query), source, .. } => {
            Some((query.as_ref(), source.as_deref()))
        }
        _ => None,
    }
}

/// Whether a query can be run against a source: it is for this one, or names none and is of its language.
pub fn is_for((query, source): (&Query, Option<&str>), card: &SourceCard) -> bool {
    source.is_none_or(|source| source == card.name) && query.ask.source_kind() == card.kind
}

fn answer_view(answer: ParsedPaste, card: &SourceCard, desk: Desk) -> AnyView {
    if let Some((query, source)) = query_in(&answer).filter(|found| !is_for(*found, card)) {
        let slug = use_context::<Slug>().map_or_else(String::new, |slug| slug.0);
        let (stream, notes) = match &answer {
            ParsedPaste::Query { stream, notes, .. } => (stream.clone(), notes.clone()),
            ParsedPaste::Alert { stream, .. } => (stream.clone(), Vec::new()),
            _ => (None, Vec::new()),
        };
        return match (stream.filter(|stream| desk.stream.with_value(|own| own != stream)), source) {
            (Some(stream), _) => {
                let address = format!("/i/{slug}/s/{stream}{}", Fields::of(query).address(None));
                view! {
                    <p class="meta">"This query belongs to another stream of this incident: " <a href=address>"open it there"</a> "."</p>
                    {render_notes(notes)}
                }
                .into_any()
            }
            (None, Some(source)) => {
                let words = format!(
                    "This query is for {source}, which no stream of this incident asks. Open a stream for it first."
                );
                view! { <p class="meta">{words}</p> }.into_any()
            }
            (None, None) => {
                let words =
                    format!("This is {}, which {} does not take.", query.ask.language(), card.name);
                view! { <p class="meta">{words}</p> }.into_any()
            }
        };
    }
    match answer {
        ParsedPaste::Query { notes, .. } => {
            let notes = if notes.is_empty() { vec!["Read, and put into the form. Enter runs it.".to_owned()] } else { notes };
            render_notes(notes)
        }
        ParsedPaste::Link { url, why } => view! { <KeepLink url why/> }.into_any(),
        ParsedPaste::Alert { title, query: Some(_), .. } => view! {
            <p class="meta">{format!("The query of the alert \"{title}\" is in the form. Enter runs it.")}</p>
        }
        .into_any(),
        ParsedPaste::Alert { title, .. } => view! {
            <p class="meta">{format!("This is an alert (\"{title}\"). A new incident can be opened from it; no query can be read in it.")}</p>
        }
        .into_any(),
        ParsedPaste::Text => view! {
            <p class="meta">"This is not a supported URL or curl command. Type the query below, or keep the text as evidence."</p>
        }
        .into_any(),
    }
}

fn render_notes(notes: Vec<String>) -> AnyView {
    view! { <ul class="meta">{notes.into_iter().map(|note| view! { <li>{note}</li> }).collect_view()}</ul> }.into_any()
}

/// Offers to record an untranslatable URL as evidence.
#[component]
fn KeepLink(url: String, why: String) -> impl IntoView {
    let desk = expect_context::<Desk>();
    let keep = Sending::to::<AddMaterial>();
    let message = format!("Not run: {why}");
    let title: String =
        message.replace(char::is_control, " ").chars().take(MAX_TITLE_CHARS).collect();
    let kept = move || matches!(keep.value.get(), Some(Ok(_)));
    view! {
        <div class="hold warn">
            <p>{message}</p>
            <CommandForm action=keep name="keep-link">
                <input type="hidden" name="stream" value=desk.stream.with_value(|stream| stream.0.clone())/>
                <input type="hidden" name="is" value="link"/>
                <input type="hidden" name="url" value=url.clone()/>
                <input type="hidden" name="title" value=title.clone()/>
                <button type="submit">"Keep as a link"</button>
                <span class="meta" role="status">{move || if kept() { " kept" } else { "" }}</span>
            </CommandForm>
        </div>
    }
}
