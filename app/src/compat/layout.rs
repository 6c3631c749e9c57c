//! Released paths of the `layout` module.

pub mod pages {
    pub mod late {
        pub use crate::routes::*;
    }
}

pub mod panels {
    pub mod top {
        pub use crate::layout::header::{
            ThemeSwitch, ThemeSwitchProps, Top, TopProps, WhoAmI, WhoAmIProps, others_of,
        };
    }
    pub mod clock {
        pub use crate::layout::clock::{PageClock, PageClockProps, ZoneForm, ZoneFormProps};
    }
    pub mod connection {
        pub use crate::layout::connection::{ConnectionLine, ConnectionLineProps};
    }
    pub mod needs {
        pub use crate::layout::inbox::{Needs, NeedsProps};
    }
    pub mod asof {
        pub use crate::layout::history::{AsOfBanner, AsOfBannerProps, Scrubber, ScrubberProps};
    }
    pub mod changes {
        pub use crate::layout::changes::{ChangeList, ChangeListProps};
    }
    pub mod watch {
        pub use crate::layout::watch::{WatchForm, WatchFormProps, WatchLine, WatchLineProps};
    }
    pub mod desk {
        pub use crate::ui::stream_context::Desk;
    }
    pub mod count {
        pub use crate::ui::count::{grouped, grouped_len, ordinal, shown_of};
    }
}

pub mod ui {
    pub mod frame {
        pub use crate::layout::frame::{
            PageContext, Tab, in_frame, page_error, use_address, use_slug,
        };
    }
    pub mod keys {
        pub use crate::layout::shortcuts::{Keys, KeysProps, close_fold, open_fold};
    }
    pub mod said {
        pub use crate::ui::toast::{Said, SaidOver, SaidOverProps, button_words};
    }
    pub mod sending {
        pub use crate::ui::submission::Sending;
    }
    pub mod arrival {
        pub use crate::ui::focus::{Shown, arrive, provide_arrival};
    }
}
