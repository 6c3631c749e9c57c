//! Released paths of the `layout` module.

pub mod pages {
    pub mod late {
        pub use crate::routes::{Item as Thing, *};
    }
}

pub mod panels {
    pub mod top {
        pub use crate::layout::account_menu::{
            AccountMenu as WhoAmI, AccountMenuProps as WhoAmIProps, ThemeSwitch, ThemeSwitchProps,
        };
        pub use crate::layout::header::{IncidentHeader as Top, IncidentHeaderProps as TopProps};
        pub use crate::layout::inbox::other_contributors as others_of;
    }
    pub mod clock {
        pub use crate::layout::clock::{PageClock, PageClockProps, ZoneForm, ZoneFormProps};
    }
    pub mod connection {
        pub use crate::layout::connection::{
            ConnectionNotice as ConnectionLine, ConnectionNoticeProps as ConnectionLineProps,
        };
    }
    pub mod needs {
        pub use crate::layout::inbox::{InboxButton as Needs, InboxButtonProps as NeedsProps};
    }
    pub mod asof {
        pub use crate::layout::history::{
            AsOfBanner, AsOfBannerProps, TimeMenu as Scrubber, TimeMenuProps as ScrubberProps,
        };
    }
    pub mod changes {
        pub use crate::layout::changes::{ChangeList, ChangeListProps};
    }
    pub mod watch {
        pub use crate::layout::watch::{WatchForm, WatchFormProps, WatchLine, WatchLineProps};
    }
    pub mod desk {
        pub use crate::ui::stream_context::StreamContext as Desk;
    }
    pub mod count {
        pub use crate::ui::count::{format_portion as shown_of, grouped, grouped_len, ordinal};
    }
}

pub mod ui {
    pub mod frame {
        pub use crate::layout::frame::{Tab, in_frame};
        pub use crate::layout::site::page_error;
        pub use crate::ui::page::{PageContext, use_slug, use_url as use_address};
    }
    pub mod keys {
        pub use crate::layout::shortcuts::{
            GlobalHandlers as Keys, GlobalHandlersProps as KeysProps,
        };
        use leptos::web_sys::{Element, HtmlElement};
        use wasm_bindgen::JsCast;

        pub fn open_fold(fold: &str, field: &str) {
            let Some(fold) = crate::ui::dom::find(fold) else { return };
            let _ = fold.set_attribute("open", "");
            if let Ok(Some(field)) = fold.query_selector(field) {
                let _ = field.unchecked_into::<HtmlElement>().focus();
            }
        }

        pub fn close_fold(inside: &Element) {
            if let Ok(Some(fold)) = inside.closest("details.edit[open]") {
                let _ = fold.remove_attribute("open");
            }
        }
    }
    pub mod said {
        pub use crate::ui::toast::{
            ToastRegion as SaidOver, ToastRegionProps as SaidOverProps, Toasts as Said,
            submit_label as button_words,
        };
    }
    pub mod sending {
        pub use crate::ui::submission::Submission as Sending;
    }
    pub mod arrival {
        pub use crate::ui::focus::{
            HasNavigated as Shown, focus_after_navigation as arrive,
            provide_navigation_focus as provide_arrival,
        };
    }
}
