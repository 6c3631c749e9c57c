//! Text whose stack frames open their line at the deployed revision.

use super::links::{CodeLinks, choose_code_stream};
use crate::api::changes::list_code_streams;
use crate::live::Live;
use crate::ui::list::CollectView;
use crate::ui::page::PageContext;
use crate::ui::reactive::effect;
use evidence::logs::stack_trace::{Section, find_root_cause, fold_library_frames};
use evidence::query::code::{find_frame, find_revision, format_file_query};
use leptos::prelude::*;
use service_types::files::Deployment;

/// The root exception of the first stack trace in a message or its fields, to show above them all.
pub(crate) fn render_root_exception(message: &str, fields: &[(String, String)]) -> Option<AnyView> {
    let texts = std::iter::once(message).chain(fields.iter().map(|(_, value)| value.as_str()));
    let cause = texts.filter(|text| is_stack_trace(text)).find_map(find_root_cause)?;
    let text = cause.to_string();
    Some(
        view! { <p class="root-exception"><b>"Root exception"</b> " " <code>{text}</code></p> }
            .into_any(),
    )
}

pub(crate) fn is_stack_trace(text: &str) -> bool {
    text.contains('\n') && !fold_library_frames(text).is_empty()
}

/// Links the frames of one program. Text stays plain unless the incident has a code stream.
#[derive(Clone, Copy)]
pub(crate) struct FrameLinks {
    links: RwSignal<Option<CodeLinks>>,
    /// Empty if it is unknown.
    revision: RwSignal<String>,
}

impl FrameLinks {
    /// `deployment` is `None` while there are no frames.
    pub(crate) fn new(deployment: Signal<Option<Deployment>>) -> Self {
        let frames = Self { links: RwSignal::new(None), revision: RwSignal::new(String::new()) };
        let Some(page) = use_context::<PageContext>() else { return frames };
        let live = use_context::<Live>().unwrap_or_default();
        let stream = Memo::new(move |_| {
            let service = deployment.get()?.service;
            let streams = live.with_displayed(|incident| {
                Some(list_code_streams(&incident?.state, &page.sources.read()))
            });
            choose_code_stream(page, &streams?, &service)
        });
        let revision = Memo::new(move |_| deployment.get().unwrap_or_default().revision);
        effect(move |_| frames.revision.set(revision.get()));
        effect(move |_| {
            let stream = stream.get();
            frames.links.set(untrack(|| stream.map(|stream| CodeLinks::new(page, stream))));
        });
        frames
    }

    /// For a log line, whose fields may give the revision.
    pub(crate) fn for_fields(service: &str, fields: &[(String, String)]) -> Self {
        let fields: Vec<(&str, &str)> =
            fields.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
        let revision = find_revision(service, &fields).unwrap_or_default();
        Self::new(Signal::stored(Some(Deployment { service: service.to_owned(), revision })))
    }

    /// Shows the revision, and lets the user name another. Nothing is stored.
    pub(crate) fn render_revision(self) -> AnyView {
        let is_linked = Memo::new(move |_| self.links.read().is_some());
        let input = move || {
            is_linked.get().then(|| {
                view! {
                    <label class="query-option frame-revision">
                        <span class="meta">"Open frames at"</span>
                        <input class="input" spellcheck="false" placeholder="HEAD" bind:value=self.revision/>
                    </label>
                }
            })
        };
        input.into_any()
    }

    /// A note for beneath `text`, if its frames open at `HEAD`. The line that ran may have moved since.
    pub(crate) fn render_caveat(self, text: &str) -> AnyView {
        let has_frame = text.lines().any(|line| find_frame(line).is_some());
        let note = move || {
            let is_at_head =
                has_frame && self.links.read().is_some() && self.revision.read().is_empty();
            is_at_head.then(|| view! { <p class="meta">"Links open the code at HEAD."</p> })
        };
        note.into_any()
    }

    /// Keeps the text as it is.
    pub(crate) fn link(self, text: &str) -> AnyView {
        self.render(text, |place| place)
    }

    /// Marks the root cause of a stack trace, and folds the frames of libraries. `None` if the text
    /// has no frames.
    pub(crate) fn render_trace(self, text: &str) -> Option<AnyView> {
        let sections = fold_library_frames(text);
        if sections.is_empty() {
            return None;
        }
        let sections = sections.into_iter().map(|section| self.render_section(section));
        Some(view! { <div class="stack-trace">{sections.collect_view()}</div> }.into_any())
    }

    fn render_section(self, section: Section<'_>) -> AnyView {
        let text = self.link(section.text);
        if section.library_frames > 0 {
            let label = format!("{} library frames", section.library_frames);
            view! { <details><summary>{label}</summary>{text}</details> }.into_any()
        } else if section.is_root_cause {
            view! { <strong>{text}</strong> }.into_any()
        } else {
            text
        }
    }

    /// A field's value, which may be a stack trace.
    pub(crate) fn render_value(self, text: &str) -> AnyView {
        let value = self
            .render_trace(text)
            .unwrap_or_else(|| view! { <code>{self.link(text)}</code> }.into_any());
        (value, self.render_caveat(text)).into_any()
    }

    /// Leaves out the folders of each frame's file.
    pub(crate) fn link_briefly(self, text: &str) -> AnyView {
        self.render(text, |place| place.rsplit('/').next().unwrap_or(place))
    }

    fn render(self, text: &str, shorten: fn(&str) -> &str) -> AnyView {
        let text = text.to_owned();
        if !text.lines().any(|line| find_frame(line).is_some()) {
            return text.into_any();
        }
        let render_line = move |line: &str| {
            self.render_frame(line, shorten).unwrap_or_else(|| line.to_owned().into_any())
        };
        (move || text.split_inclusive('\n').map(render_line).collect_view()).into_any()
    }

    fn render_frame(self, text: &str, shorten: fn(&str) -> &str) -> Option<AnyView> {
        let frame = find_frame(text)?;
        let (before, after) = (text.get(..frame.span.start)?, text.get(frame.span.end..)?);
        let place = shorten(text.get(frame.span)?);
        let Some(links) = self.links.get() else {
            return Some(format!("{before}{place}{after}").into_any());
        };
        let revision = self.revision.get();
        let revision = if revision.trim().is_empty() { "HEAD" } else { revision.trim() };
        let query = format_file_query(revision, &frame.path, Some((frame.line, frame.line)));
        let link = links.render(query, Some(frame.line), place.to_owned());
        Some((before.to_owned(), link, after.to_owned()).into_any())
    }
}
