//! Loads a page that belongs to no incident.

use super::site::{SiteFrame, page_error};
use crate::api::codec::PageJson;
use crate::api::read::load_site_frame;
use crate::ui::form::CommandSeed;
use crate::ui::time::provide_clock;
use api::error::ApiError;
use api::records::Incidents;
use leptos::prelude::*;

/// A page's own data, after the user, sources and clock.
pub(crate) type SitePage<T> = Result<(Incidents, T), ApiError>;

pub(crate) async fn load_site_page<T>(
    data: impl Future<Output = Result<T, ApiError>>,
) -> SitePage<T> {
    Ok((load_site_frame().await?, data.await?))
}

/// Renders `body` inside the site's frame once `page` has loaded.
pub(crate) fn in_site_frame<T>(
    title: &'static str,
    page: Resource<SitePage<T>, PageJson>,
    body: fn(Incidents, T) -> AnyView,
) -> AnyView
where
    T: Clone + Send + Sync + 'static,
{
    let render = move |(site, data): (Incidents, T)| {
        provide_clock(site.now);
        provide_context(CommandSeed(site.command_seed.clone()));
        let (me, demo) = (site.me.clone(), site.demo.clone());
        view! { <SiteFrame me demo title>{untrack(|| body(site, data))}</SiteFrame> }.into_any()
    };
    view! {
        <Transition fallback=|| view! { <p class="page meta">"Loading…"</p> }>
            {move || Suspend::new(async move {
                page.await.map_or_else(|error| page_error(error).into_any(), render)
            })}
        </Transition>
    }
    .into_any()
}
