//! The row of a service: at most three sentences, and three charts.

use super::actions::{Link, render_text};
use super::page::Leads;
use super::service_details::{choose_commits, render_details};
use super::services::is_to_check;
use crate::features::query::requested::request_run;
use crate::markup::changes::axis::Axis;
use crate::markup::changes::facts::{
    Cell, GUESS_HINT, draw_log_line, emphasize, link_row, name_row,
};
use crate::markup::changes::lead_link::find_deploy;
use crate::markup::html::{Html, tag};
use crate::ui::icon::{Icon, icon};
use crate::ui::list::CollectView;
use evidence::display::format_count;
use leptos::ev::MouseEvent;
use leptos::prelude::*;
use service_types::changes::{Instance, Sentence, Service, Signal as Measured, Target};
use service_types::explore::Severity;

/// More peers are counted instead of named.
const MAX_NAMED_PEERS: usize = 2;

/// An item of a list. Its name is a link, so that it expands without JavaScript.
pub(super) fn render_service(leads: Leads, axis: Axis, rank: usize, service: &Service) -> AnyView {
    let id = name_row(&service.name);
    let name = StoredValue::new(service.name.clone());
    let key = service.key.clone();
    let is_open = Signal::derive(move || leads.open_rows.is_open(&name.read_value()));
    let url = link_row(&leads.page.path("changes"), &service.name);
    let toggle = move |event: MouseEvent| {
        event.prevent_default();
        leads.open_rows.set_open(name.get_value(), !is_open.get_untracked());
    };
    let commit_query = choose_commits(leads, axis, service).map(|query| query.text);
    let link_commits = |class: &'static str, html: Html| {
        let html = html.into_string();
        let query = commit_query.clone()?;
        let open = move |event: MouseEvent| {
            event.prevent_default();
            request_run(query.clone());
            leads.open_rows.set_open(name.get_value(), true);
        };
        Some(
            view! { <a class=class href=url.clone() on:click=open inner_html=html></a> }.into_any(),
        )
    };
    let mut commits = link_commits("link", "Commits".into());
    let legend = draw_legend(axis, service).map(Html::into_string).map(|html| {
        view! { <div class="peers"><ul class="legend" inner_html=html></ul> {commits.take()}</div> }
    });
    let sentences = service.sentences.iter().map(|sentence| {
        if find_deploy(service, sentence).is_none() {
            return view! { <p>{render_sentence(leads, service, sentence, None)}</p> }.into_any();
        }
        let link = link_commits("fact", emphasize(&sentence.text, &sentence.emphasis));
        view! { <p>{render_sentence(leads, service, sentence, link)} " " {commits.take()}</p> }
            .into_any()
    });
    let sentences = sentences.collect_view();
    let has_values = |signal: &&Measured| signal.shift.before.or(signal.shift.after).is_some();
    let cells = service.charts.iter().filter(has_values).map(|signal| {
        let cell = Cell::of_signal(axis, signal, &label_chart(service, signal));
        render_cell(cell, Link::to_signal(leads, signal))
    });
    let observers = name_observers(service).map(|text| view! { <p class="meta">{text}</p> });
    let rank = is_to_check(service.state).then(|| view! { <span class="rank meta">{rank}</span> });
    view! {
        <li class="svc" id=id class:dismissed=move || leads.is_dismissed(&key)>
            <div class="svc-row">
                <div class="svc-text">
                    <h3>
                        {rank} " "
                        <a href=url aria-expanded=move || is_open.get().to_string() on:click=toggle>
                            {service.name.clone()} {icon(Icon::Down)}
                        </a>
                        " " <span class="meta">{service.remark.clone()}</span>
                    </h3>
                    {sentences}
                </div>
                <div class="cells">{legend} {cells.collect_view()} {observers}</div>
            </div>
            {render_details(leads, axis, service, is_open)}
        </li>
    }
    .into_any()
}

pub(super) fn render_cell(cell: Cell, link: Option<Link>) -> AnyView {
    view! {
        <div class="cell">
            {render_text(link, "cell-heading", cell.heading)}
            <div class="chart" inner_html=cell.chart.into_string()></div>
        </div>
    }
    .into_any()
}

/// Its title, without the name that the row already shows.
fn label_chart(service: &Service, signal: &Measured) -> String {
    let title = &signal.shift.title;
    title.strip_suffix(&format!(" to {}", service.name)).unwrap_or(title).to_owned()
}

/// A service that counts no errors itself shows those that a caller saw, and says so.
fn name_observers(service: &Service) -> Option<String> {
    let mut labels: Vec<String> = Vec::new();
    let mut callers: Vec<&str> = Vec::new();
    for signal in &service.charts {
        if signal.callee.is_some() && signal.service != service.name {
            labels.push(label_chart(service, signal));
            if !callers.contains(&signal.service.as_str()) {
                callers.push(&signal.service);
            }
        }
    }
    let callers = callers.join(" and ");
    match labels.len() {
        0 => None,
        count if count == service.charts.len() => Some(format!("As seen by {callers}")),
        _ => Some(format!("{}: as seen by {callers}", labels.join(", "))),
    }
}

/// Its text opens the query or the log lines behind it, unless the caller has made it a `link`.
fn render_sentence(
    leads: Leads,
    service: &Service,
    sentence: &Sentence,
    link: Option<AnyView>,
) -> AnyView {
    let view = leads.view.read();
    let html = match view.patterns.iter().find(|lead| lead.key == sentence.key) {
        Some(lead) if lead.pattern.severity == Severity::Error => draw_log_line(sentence, "danger"),
        Some(_) => draw_log_line(sentence, "warning"),
        None => emphasize(&sentence.text, &sentence.emphasis),
    };
    let target = Target::of_sentence(&view, service, sentence);
    let text = link.unwrap_or_else(|| render_text(Link::new(leads, target), "fact", html));
    let guess = sentence
        .is_guess
        .then(|| view! { <span class="guess" title=GUESS_HINT>"(unfamiliar metric)"</span> });
    view! { {text} " " <span class="meta">{sentence.detail.clone()}</span> " " {guess} }.into_any()
}

/// The items that name the two lines of the charts. `None` unless they show an instance against its
/// peers.
fn draw_legend(axis: Axis, service: &Service) -> Option<Html> {
    let name = service.charts.iter().find(|signal| signal.peers.is_some())?.instance.as_ref()?;
    let mut own = tag("b").wrap(name);
    let mut peers = "its peers".to_owned();
    if let Some(instance) = service.instances.iter().find(|instance| instance.name == *name) {
        if !instance.version.is_empty() {
            own += " on ";
            own += tag("b").wrap(&instance.version);
            if let Some(at) = instance.deployed {
                own += format!(", deployed {}", axis.relate(at, 0));
            }
        }
        let others: Vec<&Instance> = service
            .instances
            .iter()
            .filter(|other| !other.differs && other.name != *name)
            .collect();
        if !others.is_empty() {
            peers = describe_peers(&others);
        }
    }
    let draw_item = |swatch: &str, label: Html| {
        tag("li").wrap(tag("i").class(swatch).close() + tag("span").wrap(label))
    };
    Some(draw_item("swatch danger", own) + draw_item("swatch neutral", peers.into()))
}

/// Such as `mail-01 on 2.7.0`, or `5 peers` if they run several versions.
fn describe_peers(peers: &[&Instance]) -> String {
    let mut text = if peers.len() > MAX_NAMED_PEERS {
        format_count(peers.len(), "peer")
    } else {
        peers.iter().map(|peer| peer.name.as_str()).collect::<Vec<_>>().join(" and ")
    };
    if let Some(Instance { version, .. }) = peers.first()
        && !version.is_empty()
        && peers.iter().all(|peer| peer.version == *version)
    {
        text += &format!(" on {version}");
    }
    text
}
