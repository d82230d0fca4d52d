// A <dialog>: the browser keeps the focus inside, closes it with Escape and then returns the
// focus to the element that opened it.
import { html, useEffect, useId, useLayoutEffect, useRef } from '../vendor/preact.js';

/** Returns a function that tells whether the calling dialog is still open, for a response that comes late. */
export function useIsOpen() {
  const open = useRef(true);
  useLayoutEffect(() => () => { open.current = false; }, []); // useEffect cleans up a frame too late
  return () => open.current;
}

/** @param {{title: any, onClose: () => void, wide?: boolean, onSubmit?: (e: Event) => void, children: any}} props */
export function Dialog({ title, onClose, wide, onSubmit, children }) {
  const ref = useRef(null);
  const id = useId();
  useEffect(() => {
    const back = document.activeElement;
    ref.current.showModal();
    // The browser would choose the first button, and scroll down to it.
    if (!ref.current.querySelector('[autofocus]')) ref.current.querySelector('h2').focus();
    return () => {
      // The element that opened it may have been redrawn; find it by id.
      const to = back?.isConnected ? back : back?.id && document.getElementById(back.id);
      (to || document.getElementById('main'))?.focus();
    };
  }, []);
  // The buttons are always in view, so the error that one of them causes may not be.
  const seenAlert = useRef(null);
  useEffect(() => {
    const alert = ref.current.querySelector('[role=alert]');
    if (alert !== seenAlert.current) alert?.scrollIntoView({ block: 'nearest' });
    seenAlert.current = alert;
  });
  const submit = (e) => {
    e.preventDefault();
    onSubmit?.(e);
  };
  // The dialog is the target of a press on its backdrop, but also of one on its scrollbar.
  const outside = (e) => {
    const { target, clientX: x, clientY: y } = e;
    const { left, right, top, bottom } = ref.current.getBoundingClientRect();
    const isInside = x >= left && x <= right && y >= top && y <= bottom;
    if (target !== ref.current || isInside) return;
    if (e.detail > 1) e.preventDefault(); // the rest of a double click on the button that opened it
    else onClose();
  };
  return html`<dialog ref=${ref} class=${wide ? 'wide' : ''} aria-labelledby=${id} onClose=${onClose} onMouseDown=${outside}>
    <form method="dialog" onSubmit=${submit}><h2 id=${id} tabindex="-1">${title}</h2>${children}</form></dialog>`;
}
