//! Threads grouped by stack, with a filter.

use super::details::{Terms, render_panel};
use super::flame_graph::render_flame_graph;
use crate::features::code::frames::FrameLinks;
use crate::features::files::sections::{limit_rows, line_url};
use crate::format::count;
use crate::ui::icon::Icon;
use crate::ui::status::{Tone, status};
use ledger::id::EvidenceId;
use leptos::prelude::*;
use service_types::thread_dumps::{Activity, StackRow};

pub(super) fn describe_activity(activity: Activity) -> (Tone, Icon, &'static str) {
    match activity {
        Activity::Waiting => (Tone::Danger, Icon::Stop, "Waiting"),
        Activity::Running => (Tone::Success, Icon::Play, "Running"),
        Activity::Idle => (Tone::Neutral, Icon::Dot, "Idle"),
        Activity::Unknown => (Tone::Unknown, Icon::Ask, "Unknown"),
    }
}

pub(super) fn render_activity(activity: Activity) -> AnyView {
    let (tone, symbol, label) = describe_activity(activity);
    status(tone, symbol, label)
}

pub(super) fn render_stacks(
    stacks: Vec<StackRow>,
    omitted: usize,
    evidence: EvidenceId,
    terms: Terms,
    links: FrameLinks,
    filter: RwSignal<String>,
) -> AnyView {
    let matching = Memo::new(move |_| {
        let text = filter.read().trim().to_lowercase();
        let matches = |stack: &&StackRow| {
            stack.names.iter().chain(&stack.frames).any(|it| it.to_lowercase().contains(&text))
        };
        stacks.iter().filter(matches).cloned().collect::<Vec<_>>()
    });
    let caption = move || {
        let rest = (omitted > 0).then(|| format!(", {omitted} more in the raw dump"));
        count(matching.read().len(), "stack", "stacks") + &rest.unwrap_or_default()
    };
    let header = view! {
        <span class="meta" role="status">{caption}</span>
        <input
            class="input push"
            type="search"
            aria-label="Filter threads"
            placeholder="Filter threads or frames"
            bind:value=filter
        />
    };
    let title = format!("{} by stack", terms.title);
    let list = move || {
        let (stacks, terms) = (matching.get(), terms.clone());
        let (limit, more) = limit_rows(stacks.len());
        (
            move || {
                stacks
                    .iter()
                    .take(limit.get())
                    .map(|it| render_stack(it, evidence, &terms, links))
                    .collect_view()
            },
            more,
        )
    };
    (render_panel(&title, Some(header.into_any()), list.into_any()), render_flame_graph(matching))
        .into_any()
}

fn render_stack(
    stack: &StackRow,
    evidence: EvidenceId,
    terms: &Terms,
    links: FrameLinks,
) -> AnyView {
    let more = (1..stack.count).contains(&stack.names.len()).then_some(", \u{2026}");
    view! {
        <details class="stack-group">
            <summary class="row">
                {render_activity(stack.activity)}
                <b>{count(stack.count, &terms.one, &terms.several)}</b>
                <code class="grow">{stack.title.clone()}</code>
                <span class="meta truncate wide-only">{stack.names.first().cloned()}</span>
            </summary>
            <div class="card-body stack">
                <p class="meta">{stack.names.join(", ")} {more}</p>
                <pre class="code">{links.link_briefly(&stack.frames.join("\n"))}</pre>
                <a class="link" href=line_url(evidence, stack.line)>"View raw"</a>
            </div>
        </details>
    }
    .into_any()
}
