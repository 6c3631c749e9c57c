//! Search hits as log lines. Each can be cited, as in `E-28:4`.

use crate::features::code::frames::{FrameLinks, is_stack_trace, render_root_exception};
use crate::ui::count::{format_portion, grouped_len};
use crate::ui::item::context::{reveal_cited_line, use_cited_line};
use crate::ui::item::details::Properties;
use crate::ui::reactive::effect;
use evidence::logs::headline::summarize;
use evidence::reading::{Line, Total};
use ledger::id::EvidenceId;
use leptos::html;
use leptos::prelude::*;

#[component]
pub fn LinesView(
    evidence: EvidenceId,
    lines: Vec<Line>,
    /// The number of matches at the source.
    total: Total,
    /// Whether the timestamps had a time zone.
    zoned: bool,
    /// Receives a line's citation. Without it there are no Cite buttons.
    #[prop(optional_no_strip)]
    cite: Option<Callback<String>>,
) -> impl IntoView {
    let mut caption = match total {
        Total::Unknown => format!("{} shown, total unknown", grouped_len(lines.len())),
        _ => format!("{} lines", format_portion(lines.len(), total)),
    };
    if lines.iter().any(|line| line.at.is_some()) {
        caption += if zoned { ", times in UTC" } else { ", time zone unknown" };
    }
    let rows = lines.into_iter().map(|line| render_line(evidence, line, cite)).collect_view();
    view! {
        <ol class="scroll-box" tabindex="0" aria-label="Lines">{rows}</ol>
        <p class="meta">{caption}</p>
    }
}

fn render_line(evidence: EvidenceId, line: Line, cite: Option<Callback<String>>) -> AnyView {
    let is_plain = line.at.is_none()
        && line.fields.is_empty()
        && line.origin.1.is_empty()
        && !line.message.contains('\n');
    let mut fields = Properties::default();
    let headline = summarize(&line.message, &line.fields);
    if headline.is_some() {
        fields.add("message", line.message.clone());
    }
    for (name, value) in &line.fields {
        if is_stack_trace(value) {
            fields.add_view(name, FrameLinks::for_fields("", &line.fields).render_value(value));
        } else {
            fields.add_view(name, value.clone());
        }
    }
    let root_exception = render_root_exception(&line.message, &line.fields);
    fields.add("_index", line.origin.0);
    fields.add("_id", line.origin.1);
    let button = cite.map(|cite| {
        let citation = format!("{evidence}:{}", line.index);
        let label = format!("Cite {citation}");
        let on_click = move |_| cite.run(citation.clone());
        view! {
            <button type="button" class="link" aria-label=label on:click=on_click>"Cite"</button>
        }
    });
    let (cited, row, index) = (use_cited_line(), NodeRef::<html::Li>::new(), line.index);
    let is_cited = RwSignal::new(false);
    effect(move |_| {
        is_cited.set(cited.get() == Some(index));
        if let Some(row) = row.get().filter(|_| is_cited.get_untracked()) {
            reveal_cited_line(row.into());
        }
    });
    let current = move || is_cited.get().then_some("true");
    let content = if is_plain {
        view! { <code class="grow verbatim-line">{line.message}</code> }.into_any()
    } else {
        view! {
            <details class="grow">
                <summary>
                    <span class="meta">{line.at.map(|at| at.day_time())}</span>
                    " " <code>{headline.unwrap_or(line.message)}</code>
                </summary>
                {root_exception} {fields.render()}
            </details>
        }
        .into_any()
    };
    view! {
        <li class="row multiline search-hit" id=format!("line-{index}") aria-current=current node_ref=row>
            <span class="meta">{line.index}</span>
            {content}
            {button}
        </li>
    }
    .into_any()
}
